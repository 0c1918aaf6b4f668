package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.Printable;
import io.github.skywalker.examples.service.shell.ShellException;
import io.github.skywalker.examples.service.shell.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands of the shell. */
@Command(
    name = "journey shell",
    synopsisSubcommandLabel = "COMMAND",
    description = "Reads and changes a journey cluster.")
public final class ShellCommands {

  private static final int OK = 0;
  private static final int FAILED = 1;

  private static final String NODE = "id=host:port, with the port for other nodes";

  /** The timeout for a checkpoint of all groups; large databases take long. */
  private static final int CHECKPOINT_MILLIS = 600_000;

  private final Servers servers;
  private final Router router;
  private final MembershipCommands members;
  private final PrintWriter out;
  private final PrintWriter err;
  private boolean exited;

  public ShellCommands(Servers servers, Router router, PrintWriter out, PrintWriter err) {
    this.servers = servers;
    this.router = router;
    this.members = new MembershipCommands(servers, router.pause(), out, err);
    this.out = out;
    this.err = err;
  }

  /** Returns the runner for Redis commands, which uses the same connections. */
  RedisCommands redisCommands() {
    return new RedisCommands(servers, router, out);
  }

  /** Whether the user has left the shell. */
  boolean exited() {
    return exited;
  }

  @Command(description = "Sets KEY to VALUE.")
  int put(
      @Parameters(paramLabel = "KEY", description = "at most 64 KiB") String key,
      @Parameters(paramLabel = "VALUE", description = "at most 1 MiB") String value)
      throws ShellException, InterruptedException {
    send(key, List.of("SET", key, value), Router.Effect.WRITES);
    out.println("OK");
    return OK;
  }

  @Command(description = "Prints the value of KEY; fails if KEY does not exist.")
  int get(@Parameters(paramLabel = "KEY", description = "the key") String key)
      throws ShellException, InterruptedException {
    Answer answer = send(key, List.of("GET", key), Router.Effect.READS);
    if (answer instanceof Answer.Bulk value) {
      out.println(Printable.show(value.bytes()));
      return OK;
    }
    err.println("There is no key " + key);
    return FAILED;
  }

  @Command(description = "Deletes keys, and prints how many of them existed.")
  int delete(
      @Parameters(paramLabel = "KEY", arity = "1..*", description = "one key, or several")
          List<String> keys)
      throws ShellException, InterruptedException {
    List<String> words = new ArrayList<>();
    words.add("DEL");
    words.addAll(keys);
    Answer answer = send(keys.get(0), words, Router.Effect.WRITES);
    long count = answer instanceof Answer.Count number ? number.value() : 0;
    out.println(count == 1 ? "1 key deleted" : count + " keys deleted");
    return OK;
  }

  @Command(description = "Prints the master of each group.")
  int master() throws ShellException {
    TextTable table = new TextTable("group", "master", "address", "version");
    for (Fields group : askFirst("MASTER")) {
      table.add(
          group.get("group").orElse("?"),
          group.get("master").map(id -> "node " + id).orElse("none yet"),
          group.get("address").map(ShellCommands::withoutId).orElse(""),
          group.get("version").orElse(""));
    }
    out.print(table);
    return OK;
  }

  @Command(name = "transfer-master", description = "Makes a member the master of a group.")
  int transferMaster(
      @Parameters(paramLabel = "GROUP", description = "number of the group") int group,
      @Parameters(paramLabel = "ID", description = "id of the member") int id)
      throws ShellException {
    new TransferCommand(servers, out).transfer(askFirst("MASTER"), group, id);
    return OK;
  }

  @Command(description = "Prints the members and followers of each group.")
  int members() throws ShellException {
    TextTable table = new TextTable("group", "version", "members", "followers");
    for (Fields group : askFirst("MEMBERS")) {
      table.add(
          group.get("group").orElse("?"),
          group.get("version").orElse("?"),
          String.join(" ", group.all("member")),
          String.join(" ", group.all("follower")));
    }
    out.print(table);
    return OK;
  }

  @Command(description = "Prints the role and the progress of each node in each group.")
  int report() throws ShellException {
    Answers answers = askAll("REPORT", Servers.INSPECT_MILLIS);
    print(new ReportTable(answers.lines()), answers);
    return OK;
  }

  @Command(
      description =
          "Prints whether each node can serve all groups, and if not, the reasons. Fails unless all"
              + " nodes can.")
  int health() throws ShellException {
    Answers answers = askAll("HEALTH", Servers.INSPECT_MILLIS);
    TextTable table = new TextTable("node", "ready", "problem");
    boolean ready = true;
    for (Fields line : answers.lines()) {
      ready &= line.get("ready").equals(Optional.of("true"));
      List<String> problems = new ArrayList<>(line.all("problem"));
      line.all("warning").forEach(warning -> problems.add("warning: " + warning));
      for (String problem : problems.isEmpty() ? List.of("") : problems) {
        table.add(line.get("node").orElse("?"), line.get("ready").orElse("?"), problem);
      }
    }
    print(table, answers);
    return ready && answers.failures().isEmpty() ? OK : FAILED;
  }

  @Command(
      name = "can-stop",
      description = "Fails if a group would lose its majority without this node.")
  int canStop(@Parameters(paramLabel = "ID", description = "id of the node") int id)
      throws ShellException {
    List<String> obstacles = new ArrayList<>();
    members
        .ask(List.of("JOURNEY", "CAN-STOP", Integer.toString(id)), 0)
        .forEach(line -> obstacles.addAll(line.all("obstacle")));
    out.println(
        obstacles.isEmpty()
            ? "Node " + id + " can be stopped."
            : "Do not stop node " + id + " now:");
    obstacles.forEach(out::println);
    return obstacles.isEmpty() ? OK : FAILED;
  }

  @Command(
      description = "Takes a checkpoint of each group on every node, and waits for the results.")
  int checkpoint() throws ShellException {
    Answers answers = askAll("CHECKPOINT", CHECKPOINT_MILLIS);
    TextTable table = new TextTable("group", "node", "checkpoint", "");
    boolean failed = false;
    for (Fields line : answers.lines()) {
      failed |= line.get("failed").isPresent();
      table.add(
          line.get("group").orElse("?"),
          line.get("node").orElse("?"),
          line.get("checkpoint").orElse("none"),
          line.get("failed").orElse(""));
    }
    print(table, answers);
    return failed || !answers.failures().isEmpty() ? FAILED : OK;
  }

  @Command(
      description =
          "Prints the data format that each node uses, and the newest one that it supports.")
  int formats() throws ShellException {
    Answers answers = askAll("FORMATS", Servers.INSPECT_MILLIS);
    TextTable table = new TextTable("node", "format", "newest", "finalized");
    answers.lines().forEach(line -> addFormats(table, line));
    print(table, answers);
    return answers.failures().isEmpty() ? OK : FAILED;
  }

  private static void addFormats(TextTable table, Fields line) {
    table.add(
        line.get("node").orElse("?"),
        line.get("format").orElse("?"),
        line.get("newest").orElse("?"),
        line.get("finalized").orElse("?"));
  }

  @Command(
      name = "finalize-upgrade",
      description =
          "Switches all nodes to the newest data format, which earlier versions cannot read.")
  int finalizeUpgrade() throws ShellException {
    TextTable table = new TextTable("node", "format", "newest", "finalized");
    members.ask(List.of("JOURNEY", "FINALIZE"), 0).forEach(line -> addFormats(table, line));
    out.print(table);
    return OK;
  }

  @Command(
      name = "reset-time",
      description = "Sets the time of all groups to the clocks, after the clocks were wrong.")
  int resetTime() throws ShellException {
    TextTable table = new TextTable("group", "status", "");
    boolean failed = false;
    for (Fields line : members.ask(List.of("JOURNEY", "RESET-TIME"), 0)) {
      String status = line.get("status").orElse("?");
      failed |= !status.equals(Status.OK.name());
      table.add(line.get("group").orElse("?"), status, line.get("detail").orElse(""));
    }
    out.print(table);
    return failed ? FAILED : OK;
  }

  @Command(
      name = "add-follower",
      description =
          "Waits until a node follows all groups. Prints how to start the node if it does not run.")
  int addFollower(@Parameters(paramLabel = "NODE", description = NODE) String node)
      throws ShellException, InterruptedException {
    return members.awaitFollower(member(node));
  }

  @Command(name = "add-member", description = "Makes a follower a member of all groups.")
  int addMember(@Parameters(paramLabel = "NODE", description = NODE) String node)
      throws ShellException {
    return members.change(List.of("JOURNEY", "ADD", node), 0, member(node));
  }

  @Command(name = "remove-member", description = "Removes a member from all groups.")
  int removeMember(@Parameters(paramLabel = "ID", description = "id of the member") int id)
      throws ShellException {
    return members.change(List.of("JOURNEY", "REMOVE", Integer.toString(id)), id, null);
  }

  @Command(
      name = "replace-member",
      description = "Replaces a member with a follower in all groups.")
  int replaceMember(
      @Parameters(paramLabel = "ID", description = "id of the member to remove") int id,
      @Parameters(paramLabel = "NODE", description = NODE) String node)
      throws ShellException {
    return members.change(
        List.of("JOURNEY", "REPLACE", Integer.toString(id), node), id, member(node));
  }

  @Command(
      name = "update-addresses",
      description = "Stores the present addresses of all nodes in the log, after nodes have moved.")
  int updateAddresses() throws ShellException {
    return members.updateAddresses();
  }

  private static Member member(String node) throws ShellException {
    try {
      return Member.parse(node);
    } catch (IllegalArgumentException wrong) {
      throw new ShellException(String.valueOf(wrong.getMessage()));
    }
  }

  @Command(
      aliases = {"quit", "QUIT", "EXIT"},
      description = "Leaves the shell.")
  int exit() {
    exited = true;
    return OK;
  }

  @Command(description = "Prints the commands.")
  int help() {
    out.print(
        """
        put KEY VALUE            sets KEY to VALUE
        get KEY                  prints the value of KEY
        delete KEY...            deletes keys, and prints how many of them existed
        master                   prints the master of each group
        transfer-master GROUP ID makes a member the master of a group
        members                  prints the members and followers of each group
        report                   prints the role and the progress of each node in each group
        health                   prints whether each node can serve, and if not, why
        can-stop ID              prints whether all groups keep a majority without a node
        checkpoint               takes a checkpoint of each group on every node
        formats                  prints the data format that each node uses
        finalize-upgrade         switches all nodes to the newest data format, after an upgrade
        reset-time               sets the time of all groups to the clocks, after they were wrong
        add-follower NODE        waits until a node follows all groups
        add-member NODE          makes a follower a member of all groups
        remove-member ID         removes a member from all groups
        replace-member ID NODE   replaces a member with a follower in all groups
        update-addresses         stores the present addresses of all nodes in the log
        help                     prints this list
        exit                     leaves the shell
        All other commands are those of Redis, for example: hset user:1 name Ada
        Tab completes commands and keys.
        NODE is id=host:port, with the port for other nodes.
        Put quotes around a key or a value that contains blanks.
        """);
    return OK;
  }

  private Answer send(String key, List<String> words, Router.Effect effect)
      throws ShellException, InterruptedException {
    List<byte[]> bytes = words.stream().map(word -> word.getBytes(UTF_8)).toList();
    return router.send(key.getBytes(UTF_8), bytes, effect);
  }

  /**
   * The answers of all servers.
   *
   * @param lines the lines of all answers
   * @param failures a sentence for each server that does not answer
   */
  private record Answers(List<Fields> lines, List<String> failures) {}

  /**
   * Sends a JOURNEY command to each server of the cluster, including those that the user has not
   * named.
   *
   * @param millis the timeout for each server
   * @throws ShellException if no server answers
   */
  private Answers askAll(String what, int millis) throws ShellException {
    servers.findNewServers();
    List<Fields> lines = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    Set<InetSocketAddress> asked = new HashSet<>();
    List<InetSocketAddress> next = servers.all();
    while (!next.isEmpty()) {
      for (InetSocketAddress address : next) {
        try {
          lines.addAll(servers.inspect(address, what, millis));
        } catch (IOException failure) {
          failures.add(Addresses.show(address) + " does not answer: " + failure.getMessage());
        }
      }
      asked.addAll(next);
      // The answers can add servers to the list.
      next = servers.all().stream().filter(address -> !asked.contains(address)).toList();
    }
    if (failures.size() == asked.size()) {
      throw noAnswer();
    }
    return new Answers(lines, failures);
  }

  private void print(Object table, Answers answers) {
    out.print(table);
    answers.failures().forEach(out::println);
  }

  private List<Fields> askFirst(String what) throws ShellException {
    for (InetSocketAddress address : servers.all()) {
      try {
        return servers.inspect(address, what);
      } catch (IOException unreachable) {
        // Ask the next server.
      }
    }
    throw noAnswer();
  }

  private ShellException noAnswer() throws ShellException {
    servers.checkPassword();
    return new ShellException(
        "No server answers ("
            + servers.failures()
            + "). Is the cluster running? \"journey cluster\" starts one.");
  }

  private static String withoutId(String member) {
    return member.substring(member.indexOf('=') + 1);
  }
}
