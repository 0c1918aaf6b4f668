package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.service.process.SystemCommand;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Replicas;
import io.github.skywalker.examples.torture.service.ServerJar;
import io.github.skywalker.examples.torture.service.ServerService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.IntStream;

/** The servers of {@code journey server}. */
public final class JourneyService implements ServerService {

  private static final String DIGEST_OPTION = "--digest-instances";

  /** Room for the reserve of the library, and for the log. */
  private static final int FIXED_DISK_MEBIBYTES = 1024;

  /** Room for three checkpoints, the database during a compaction, and the first writes. */
  private static final int COPIES_ON_DISK = 7;

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar jar;
  private final HashTags tags;
  private final boolean hasDigestOption;

  public JourneyService(RunSettings settings, Addresses addresses, Results results)
      throws IOException {
    this.settings = settings;
    this.addresses = addresses;
    this.jar = new ServerJar(settings);
    this.tags = new HashTags(settings.groups());
    List<String> help = new ArrayList<>(Cluster.java(settings));
    help.addAll(jar.command("help", "server"));
    this.hasDigestOption = SystemCommand.run(help.toArray(String[]::new)).contains(DIGEST_OPTION);
    if (!hasDigestOption) {
      results.note("digests are rare, because this jar of journey lacks " + DIGEST_OPTION);
    }
  }

  @Override
  public List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk) {
    List<String> command =
        jar.command(
            "server",
            "--id=" + node,
            "--data=" + data,
            "--groups=" + settings.groups(),
            "--client-port=" + addresses.clientPort(),
            "--admin-port=" + Addresses.words(addresses.admin(node)),
            "--lease-ms=" + settings.leaseMillis(),
            "--checkpoint-instances=" + settings.checkpointInstances(),
            "--kept-instances=" + settings.keptInstances(),
            ServerJar.STOP_AT_END_OF_INPUT);
    if (contacts.contains(node)) {
      command.add("--members=" + addresses.members(contacts));
    } else {
      command.add("--follow=" + addresses.members(contacts));
      command.add("--address=" + addresses.member(node).host() + ":" + addresses.port());
    }
    if (hasDigestOption) {
      command.add(DIGEST_OPTION + "=" + settings.checkpointInstances());
    }
    return command;
  }

  @Override
  public Path libraryDirectory(Path data) {
    return data.resolve("paxos");
  }

  @Override
  public int diskMebibytes() {
    return FIXED_DISK_MEBIBYTES + COPIES_ON_DISK * settings.service().dataMebibytes();
  }

  @Override
  public Connection connect(int node, int answerMillis) throws IOException {
    return new JourneyConnection(new RedisClient(addresses, node, answerMillis), tags);
  }

  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    try (RedisClient client = new RedisClient(addresses, node, answerMillis)) {
      List<Fields> memberships = Fields.ask(client, "MEMBERS");
      List<Fields> reports = Fields.ask(client, "REPORT");
      return IntStream.range(0, reports.size())
          .mapToObj(group -> status(group, memberships.get(group), reports.get(group)))
          .toList();
    }
  }

  private static GroupStatus status(int group, Fields membership, Fields report) {
    return new GroupStatus(
        group,
        membership.number("version"),
        membership.all("member").stream().map(member -> Member.parse(member).nodeId()).toList(),
        (int) report.number("master"),
        report.text("isMaster").equals("true"),
        report.number("appliedUpTo"),
        (int) report.number("pending"),
        report.text("halted"));
  }

  @Override
  public String change(int member, GroupStatus group, int out, int in, int answerMillis)
      throws IOException {
    try (RedisClient client = new RedisClient(addresses, member, answerMillis)) {
      List<Fields> groups;
      if (in == 0) {
        groups = Fields.ask(client, "REMOVE", Integer.toString(out));
      } else if (out == 0) {
        groups = Fields.ask(client, "ADD", addresses.member(in).toString());
      } else {
        groups =
            Fields.ask(client, "REPLACE", Integer.toString(out), addresses.member(in).toString());
      }
      Fields result = groups.get(group.group());
      return result.text("status").equals("OK") ? "" : result.line();
    }
  }

  @Override
  public void retire(int master, int group, int successor, int answerMillis) throws IOException {
    try (RedisClient client = new RedisClient(addresses, master, answerMillis)) {
      Fields.ask(client, "TRANSFER", Integer.toString(group), Integer.toString(successor));
    }
  }

  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException, InterruptedException {
    return Replicas.difference(
        nodes,
        node -> {
          try (RedisClient client = new RedisClient(addresses, node, Clients.PATIENT_MILLIS)) {
            return Content.read(client);
          }
        });
  }

  @Override
  public Resources measure(int node, long pid, Path data) throws IOException {
    return ServerJar.measure(pid, data);
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    return new JourneyBackground(settings, jar, tags, new Clients(cluster, addresses), results);
  }
}
