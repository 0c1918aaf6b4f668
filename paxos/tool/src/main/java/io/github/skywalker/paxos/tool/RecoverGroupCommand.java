package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.operations.Parameter;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code recover-group}. A subclass reaches the cluster. */
@Command(
    name = "recover-group",
    mixinStandardHelpOptions = true,
    description = {
      "Continues groups of a running managed cluster from their newest remaining replicas, under"
          + " new ids.",
      "Use it only if a majority of their replicas is lost for good: acknowledged changes may be"
          + " lost."
    })
public abstract class RecoverGroupCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "NAME", description = "the names of groups, or of shards")
  private List<String> names = List.of();

  @Option(names = "--all", description = "in place of names: all groups without a majority")
  private boolean all;

  @Option(
      names = "--accept-data-loss",
      description = "recovers the groups; without this option, the command only shows their state")
  private boolean accepted;

  @Option(
      names = "--stopped",
      paramLabel = "NODES",
      description =
          "confirms that these lost nodes have stopped: their ids or addresses, with commas")
  private String stopped = "";

  /** Returns the value of the option {@code --stopped}; empty if it is not given. */
  protected final String stoppedNodes() {
    return stopped;
  }

  /** Returns {@link Catalog#outages}. */
  protected abstract List<Catalog.Outage> outages() throws IOException;

  /** Returns {@link Catalog#recoverGroup}. The command continues with other groups if it fails. */
  protected abstract int recover(int group) throws IOException;

  /**
   * Returns whether one of the last {@link #outages} is a shard, and not only named like one.
   * Default: false.
   */
  protected boolean isShard(Catalog.Outage outage) {
    return false;
  }

  /** Called after the attempts to recover the groups. Default: does nothing. */
  protected void afterRecoveries(PrintWriter out) {}

  final boolean hasArguments() {
    return all || accepted || !names.isEmpty() || !stopped.isEmpty();
  }

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  @Override
  public Integer call() throws IOException {
    PrintWriter out = out();
    if (all != names.isEmpty()) {
      throw new IllegalArgumentException("Give either the names of groups or --all.");
    }

    Parameter.STOPPED.check().accept(stopped);
    List<Catalog.Outage> outages = selected();
    if (outages.isEmpty()) {
      out.println("All groups have a majority.");
      out.flush();
      return 0;
    }
    show(outages, out);
    if (!accepted) {
      return RecoverCommand.unconfirmed(spec, "changed");
    }
    boolean areRecovered = true;
    for (Catalog.Outage outage : outages) {
      areRecovered &= tryToRecover(outage, out);
    }
    afterRecoveries(out);
    return areRecovered ? 0 : 1;
  }

  private List<Catalog.Outage> selected() throws IOException {
    Map<String, Catalog.Outage> found = new LinkedHashMap<>();
    outages().stream()
        .filter(outage -> all || names.stream().anyMatch(name -> isNamed(outage, name)))
        .forEach(outage -> found.put(outage.name(), outage));
    for (String name : names) {
      if (found.values().stream().noneMatch(outage -> isNamed(outage, name))) {
        throw new IOException(
            "The group \""
                + name
                + "\" has a majority, or does not exist. Nothing was changed."
                + " (The name of shards selects those without a majority.)");
      }
    }
    return List.copyOf(found.values());
  }

  /** Whether a word is the name of a group, or of its shards. */
  private boolean isNamed(Catalog.Outage outage, String word) {
    return outage.name().equals(word)
        || (isShard(outage)
            && Shard.ofGroup(outage.name()).map(Shard::name).filter(word::equals).isPresent());
  }

  private static void show(List<Catalog.Outage> outages, PrintWriter out) {
    TextTable table = new TextTable("name", "group", "from node", "data up to instance", "");
    for (Catalog.Outage each : outages) {
      table.add(
          each.name(),
          Integer.toString(each.group()),
          each.survivor() == 0 ? "-" : Integer.toString(each.survivor()),
          Long.toString(each.chosenUpTo()),
          remark(each));
    }
    out.print(table);
    out.println(
        "Changes after these instances may be lost, even if they were acknowledged. The groups get"
            + " new ids. When a group has two members again, its newer replicas are set aside, and"
            + " the others are deleted. If the lost nodes are a majority of a group, make sure that"
            + " they have stopped, and name them in --stopped.");
    out.flush();
  }

  private static String remark(Catalog.Outage outage) {
    if (outage.survivor() == 0) {
      return "no running node has a replica with the state";
    }
    return outage.reportedUpTo() > outage.chosenUpTo()
        ? "other members had reached instance " + outage.reportedUpTo()
        : "";
  }

  /** Returns whether the group was recovered. */
  private boolean tryToRecover(Catalog.Outage outage, PrintWriter out) {
    int id;
    try {
      id = recover(outage.group());
    } catch (IOException refused) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("Group \"" + outage.name() + "\": " + Request.reason(refused));
      err.flush();
      return false;
    }
    out.println("Group \"" + outage.name() + "\" continues with the number " + id + ".");
    out.flush();
    return true;
  }
}
