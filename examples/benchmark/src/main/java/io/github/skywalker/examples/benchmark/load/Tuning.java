package io.github.skywalker.examples.benchmark.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of the library that a workload changes. Other systems ignore them. Each one has a
 * field here, a line in {@link #words}, and a line in {@code LocalNode.tune}.
 */
public final class Tuning {

  /** The calls with which a load can propose to managed groups. */
  public enum Call {
    /** {@code node.propose} with the id of the group. A client uses a handle. */
    ID,
    /** {@code GroupHandle.propose} with a callback. */
    HANDLE,
    /** {@code TypedGroup.propose}, which returns a future. */
    TYPED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--call",
      paramLabel = "WORD",
      description =
          "call that proposes to managed groups: handle, typed for a typed handle, or id for"
              + " node.propose; default handle")
  public Call call = Call.HANDLE;

  @Option(
      names = "--typed-machine",
      description = "use a typed machine, which returns results; --call typed always does")
  public boolean typedMachine;

  @Option(
      names = "--group-loops",
      paramLabel = "N",
      description = "number of group loops of each node; default: that of the library")
  public @Nullable Integer groupLoops;

  @Option(
      names = "--connection-loops",
      paramLabel = "N",
      description =
          "number of further threads for the connections of each node; default: that of the"
              + " library")
  public @Nullable Integer connectionLoops;

  @Option(names = "--fast-failover", description = "turn on fast failover in all groups")
  public boolean fastFailover;

  @Option(names = "--managed", description = "use the groups of a managed cluster")
  public boolean managed;

  @Option(
      names = "--polling",
      paramLabel = "TIME",
      description = "time for which the network thread polls before it sleeps; default 0")
  public @Nullable Duration polling;

  /** Returns the command line options. Defaults are left out, so that older builds accept them. */
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (groupLoops != null) {
      words.add("--group-loops=" + groupLoops);
    }
    if (connectionLoops != null) {
      words.add("--connection-loops=" + connectionLoops);
    }
    if (fastFailover) {
      words.add("--fast-failover");
    }
    if (managed) {
      words.add("--managed");
    }
    if (call != Call.HANDLE) {
      words.add("--call=" + call);
    }
    if (typedMachine) {
      words.add("--typed-machine");
    }
    if (polling != null) {
      words.add("--polling=" + polling.toMillis() + "ms");
    }
    return words;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Tuning tuning && words().equals(tuning.words());
  }

  @Override
  public int hashCode() {
    return words().hashCode();
  }
}
