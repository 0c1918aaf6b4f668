package io.github.skywalker.examples.benchmark;

import static io.github.skywalker.examples.benchmark.EtcdMessages.bytes;
import static io.github.skywalker.examples.benchmark.EtcdMessages.encode;
import static io.github.skywalker.examples.benchmark.EtcdMessages.field;
import static io.github.skywalker.examples.benchmark.EtcdMessages.number;

import com.google.protobuf.ByteString;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.sites.Site;
import io.github.skywalker.examples.benchmark.system.Digest;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The program of one site with a member of etcd and its client, for {@code benchmark sites}. */
final class EtcdSite implements Endpoint, Target {
  // The numbers of fields in the messages of etcd's API.
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int LIST_MEMBERS = 2;
  private static final int MEMBER_ID = 1;
  private static final int MEMBER_NAME = 2;
  private static final int MOVE_TARGET = 1;
  private static final int HASH_HEADER = 1;
  private static final int HASH_VALUE = 2;
  private static final int HEADER_REVISION = 3;

  /** The revision of an empty store. Each put adds one. */
  private static final long FIRST_REVISION = 1;

  private static final ByteString READ = encode(KEY, ByteString.copyFrom(new byte[1]));
  private static final Duration LONGEST_START = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(50);

  private final String firstName;
  private final EtcdServer server;
  private final GrpcConnection client;
  private final AtomicBoolean hasFailed = new AtomicBoolean();
  private Generator generator;

  private EtcdSite(int id, List<Site> sites, Path directory) throws IOException {
    Site own = sites.get(id - 1);
    List<Integer> peerPorts = sites.stream().map(Site::relayPort).toList();
    firstName = String.valueOf(peerPorts.get(0));
    server =
        new EtcdServer(own.clientPort(), own.relayPort(), own.nodePort(), peerPorts, directory);
    client = connect(server, own.clientPort());
  }

  public static void main(String[] arguments) throws IOException {
    NodeProcess.serve(
        (id, addresses, work, directory) -> new EtcdSite(id, Site.parse(addresses), directory),
        System.in,
        System.out);
  }

  /** Waits until etcd listens. It answers only after the cluster has a leader. */
  private static GrpcConnection connect(EtcdServer server, int port) throws IOException {
    long begun = System.nanoTime();
    while (true) {
      try {
        return new GrpcConnection(port);
      } catch (IOException starting) {
        if (!server.isAlive() || System.nanoTime() - begun > LONGEST_START.toNanos()) {
          server.close();
          throw new IOException("etcd has not started: " + starting.getMessage(), starting);
        }
      }
      Waiting.sleep(POLL);
    }
  }

  /** Puts the value under its first byte, which the generator counts up. */
  @Override
  public void propose(int group, byte[] value, Done done) {
    ByteString put =
        encode(KEY, ByteString.copyFrom(value, 0, 1))
            .concat(encode(PUT_VALUE, ByteString.copyFrom(value)));
    var _ =
        client
            .call("/etcdserverpb.KV/Put", put)
            .whenComplete((answer, failed) -> done.done(fate(failed, Fate.UNKNOWN)));
  }

  @Override
  public void read(int group, Done done) {
    var _ =
        client
            .call("/etcdserverpb.KV/Range", READ)
            .whenComplete((answer, failed) -> done.done(fate(failed, Fate.NEVER)));
  }

  /** Prints the first failure of a load. The generator counts all of them. */
  private Fate fate(Throwable failure, Fate ifFailed) {
    if (failure == null) {
      return Fate.DONE;
    }
    if (!hasFailed.getAndSet(true)) {
      System.err.println("A call of etcd has failed: " + failure);
    }
    return ifFailed;
  }

  @Override
  public List<Integer> ledGroups() throws IOException {
    return EtcdServer.isLeader(client) ? List.of(0) : List.of();
  }

  /** Does nothing until the first member has published its name. */
  @Override
  public void handOverToFirst() throws IOException {
    ByteString list = ask("Cluster/MemberList", ByteString.EMPTY);
    for (ByteString member : field(list, LIST_MEMBERS).getLengthDelimitedList()) {
      if (bytes(member, MEMBER_NAME).toStringUtf8().equals(firstName)) {
        ask("Maintenance/MoveLeader", encode(MOVE_TARGET, number(member, MEMBER_ID)));
      }
    }
  }

  @Override
  public void begin(Load load) {
    hasFailed.set(false);
    generator = new Generator(this, load);
    generator.begin();
  }

  @Override
  public Sample take() {
    return generator.take();
  }

  @Override
  public LoadTotals finish() {
    return generator.finish();
  }

  @Override
  public List<List<Digest>> digests() throws IOException {
    ByteString hash = ask("Maintenance/HashKV", ByteString.EMPTY);
    long puts = number(bytes(hash, HASH_HEADER), HEADER_REVISION) - FIRST_REVISION;
    return List.of(List.of(new Digest(puts, number(hash, HASH_VALUE))));
  }

  private ByteString ask(String method, ByteString request) throws IOException {
    return Waiting.result(method + " of etcd", client.call("/etcdserverpb." + method, request));
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }
}
