package io.github.skywalker.examples.saber.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.saber.wire.Encoder;
import io.github.skywalker.examples.saber.wire.ImportedStat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes commands on a machine, with a simulated time. */
class SaberMachineTest {

  private static final int TIMEOUT = 4000;
  private static final int LEASE = 3000;
  private static final int BEAT = Sessions.HEARTBEAT_MILLIS;

  /** Records the results for all connections. */
  private static final class Results implements LocalClients, LocalClients.Receiver {
    final List<String> deleted = new ArrayList<>();
    Session session;
    Code code;
    int closed;

    @Override
    public Receiver find(long connection) {
      return this;
    }

    @Override
    public void connected(Session result) {
      session = result;
    }

    @Override
    public void written(Code result, Record reply) {
      code = result;
    }

    @Override
    public void changed(EventType type, Znode node, long zxid) {
      if (type == EventType.NodeDeleted) {
        deleted.add(node.path());
      }
    }

    @Override
    public void close(String reason) {
      closed++;
    }

    @Override
    public void expel(String reason) {
      closed++;
    }

    @Override
    public void closeAll(String reason) {
      closed++;
    }
  }

  private final Results results = new Results();
  private SaberMachine machine = new SaberMachine(results);
  private long time = 1_700_000_000_000L;
  private long session;
  private long connection;
  private long batch;

  @BeforeEach
  void openASessionAtServerOne() throws IOException {
    pass(BEAT, 1, 2);
    connect(1);
    write(Call.ephemeral("/e"));
  }

  private void execute(byte[] command) throws IOException {
    machine.execute(Execution.of(0, 1, 1, ByteBuffer.wrap(command), Instant.ofEpochMilli(time)));
  }

  private void connect(long process) throws IOException {
    execute(
        Commands.connect(
            process,
            ++connection,
            new ConnectRequest(0, 0, TIMEOUT, session, new byte[16], false),
            "127.0.0.1"));
    session = results.session.id();
    batch = 0;
  }

  private static byte[] frame(Call call) {
    return new Encoder().put(new RequestHeader(1, call.type())).put(call.body()).toArray();
  }

  private void write(Call call) throws IOException {
    write(frame(call));
  }

  private void write(Op op) throws IOException {
    write(new Call(op.getType(), op.toRequestRecord()));
  }

  private void write(byte[] frame) throws IOException {
    execute(Commands.batch(session, connection, batch++, 0).putBuffer(frame).toArray());
  }

  /** Lets time pass in which the given servers send heartbeats. */
  private void pass(int millis, int... processes) throws IOException {
    for (int passed = 0; passed < millis; passed += BEAT) {
      time += BEAT;
      for (int process : processes) {
        execute(Commands.heartbeat(process, /* serves= */ true, LEASE, BEAT, List.of()));
      }
    }
  }

  private void lose(long lostConnection) throws IOException {
    execute(
        Commands.heartbeat(
            1,
            /* serves= */ true,
            LEASE,
            BEAT,
            List.of(new Commands.LostClient(session, lostConnection, TIMEOUT))));
  }

  private void expectDeletionAfter(String path, int millis, int... processes) throws IOException {
    results.deleted.clear();
    pass(millis - BEAT, processes);
    assertEquals(List.of(), results.deleted);
    pass(BEAT, processes);
    assertEquals(List.of(path), results.deleted);
    pass(60_000, processes);
    assertEquals(List.of(path), results.deleted);
  }

  @Test
  void aSessionEndsOneTimeoutAfterItsConnection() throws IOException {
    pass(60_000, 1, 2);
    lose(connection);
    expectDeletionAfter("/e", TIMEOUT, 1, 2);
  }

  @Test
  void theTimeoutOfASessionBeginsWhenTheLeaseOfItsServerEnds() throws IOException {
    expectDeletionAfter("/e", LEASE + TIMEOUT, 2);
  }

  @Test
  void anHourWithoutAMajorityDoesNotCount() throws IOException {
    lose(connection);
    time += 3_600_000;
    expectDeletionAfter("/e", TIMEOUT, 1, 2);
  }

  @Test
  void timeCountsOnlyWhileAServerAcceptsClients() throws IOException {
    byte[] lagging = Commands.heartbeat(2, /* serves= */ false, LEASE, BEAT, List.of());
    lose(connection);
    for (int passed = 0; passed < 60_000; passed += BEAT) {
      time += BEAT;
      execute(lagging);
    }
    for (int passed = 0; passed < TIMEOUT; passed += BEAT) {
      assertEquals(List.of(), results.deleted);
      time += BEAT;
      execute(lagging);
      execute(Commands.heartbeat(1, /* serves= */ true, LEASE, BEAT, List.of()));
    }
    assertEquals(List.of("/e"), results.deleted);
  }

  @Test
  void aSessionThatHasMovedDoesNotDependOnItsFormerServer() throws IOException {
    connect(2);
    lose(connection - 1);
    pass(60_000, 2);
    assertEquals(List.of(), results.deleted);
  }

  @Test
  void writesAfterALostWriteAreNotExecuted() throws IOException {
    batch++;
    write(Call.create("/a", null));
    assertNull(machine.tree().find("/a"));
    assertEquals(1, results.closed);
  }

  @Test
  void lateWritesOfAFormerConnectionAreNotExecuted() throws IOException {
    connect(2);
    connection--;
    write(Call.create("/a", null));
    assertNull(machine.tree().find("/a"));
  }

  @Test
  void aContainerIsDeletedAfterItsLastChild() throws IOException {
    write(Op.create("/c", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
    write(
        Call.multi(
            List.of(
                Op.create("/c/undone", null, Ids.OPEN_ACL_UNSAFE, 0), Op.check("/missing", 0))));
    pass(60_000, 1);
    write(Call.create("/c/a", null));
    pass(60_000, 1);
    write(Op.delete("/c/a", -1));
    expectDeletionAfter("/c", BEAT, 1);
  }

  @Test
  void aTtlNodeIsDeletedWhenItHasNoChildrenAndNoRecentChange() throws IOException {
    write(Op.create("/t", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, 1900));
    write(Call.create("/t/a", null));
    pass(60_000, 1);
    write(Op.delete("/t/a", -1));
    write(Call.set("/t", null));
    expectDeletionAfter("/t", 2000, 1);
  }

  @Test
  void anImportedStatContinuesTheSequenceNumbersAndZxids() throws IOException {
    Stat stat = new Stat(1L << 33, 1L << 34, 5, 6, 7, 82, 9, 0, 0, 0, 1L << 35);
    write(Call.create("/q", null));
    write(ImportedStat.op("/q", stat, Ids.OPEN_ACL_UNSAFE));
    assertEquals(stat, machine.tree().find("/q").stat());
    write(Op.create("/q/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
    assertTrue(machine.tree().find("/q/0000000041").czxid() > stat.getPzxid());

    write(new Call(OpCode.setACL, new SetACLRequest("/", Ids.READ_ACL_UNSAFE, -1)));
    write(ImportedStat.op("/q", stat, Ids.OPEN_ACL_UNSAFE));
    assertEquals(Code.NOAUTH, results.code);
  }

  @Test
  void aCheckpointHasTheStateOfItsCapture(@TempDir Path directory) throws IOException {
    for (String path : List.of("/gap", "/a", "/a/b", "/a/b/c")) {
      write(Call.create(path, new byte[40_000]));
    }
    write(Op.delete("/gap", -1)); // Moves a child before its parent in the snapshot.
    write(Commands.authenticated(1, List.of(Acl.user("ann:secret".getBytes(UTF_8)))));
    write(Op.create("/t", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT_WITH_TTL, 900));
    execute(new Encoder().putInt(Commands.ANNOUNCE).putInt(1).putString("host:1:2").toArray());
    byte[] digest = digest();
    try (Checkpoint.Snapshot snapshot = machine.capture()) {
      write(Call.set("/a", null));
      assertFalse(Arrays.equals(digest, digest()));
      snapshot.writeTo(directory);
    }

    machine = new SaberMachine(results);
    machine.restore(1, directory);
    assertArrayEquals(digest, digest());
    assertEquals(1, results.closed);
    assertEquals(2, machine.tree().descendants(machine.tree().find("/a")));
    assertEquals(List.of("b"), machine.tree().children(machine.tree().find("/a")));
    expectDeletionAfter("/t", 1000, 1);
    expectDeletionAfter("/e", LEASE + TIMEOUT, 2);
  }

  private byte[] digest() throws IOException {
    return machine.stateDigest().orElseThrow().compute();
  }

  @Test
  void everyDamagedWriteGetsAnAnswerAndDoesNotHaltTheMachine() throws IOException {
    List<ACL> acl =
        Arrays.asList(
            new ACL(Perms.ALL, new Id("ip", "::ffff:1.2.3.4/8")),
            new ACL(Perms.ALL, new Id("ip", "127.0.0.1")),
            new ACL(1, new Id("digest", "a:b")));
    byte[] intact =
        frame(
            Call.multi(
                List.of(
                    Op.create("/a", null, acl, 0),
                    Op.create("/a/b", null, acl, 1),
                    Op.setData("/a", null, -1),
                    ImportedStat.op("/a", new Stat(), acl),
                    Op.delete("/a/b", -1),
                    Op.delete("/a", -1))));
    byte[] replacements = {0, 1, 2, 5, -1, 127, '/', ':', '.', '%', '[', ']'};
    Random random = new Random(1);
    for (int round = 0; round < 10_000; round++) {
      byte[] damaged = intact.clone();
      for (int left = random.nextInt(4); left > 0; left--) {
        damaged[8 + random.nextInt(damaged.length - 8)] =
            replacements[random.nextInt(replacements.length)];
      }
      results.code = null;
      write(damaged);
      assertNotNull(results.code);
      assertEquals(machine.tree().size() - 1, machine.tree().descendants(machine.tree().find("/")));
    }
  }

  @Test
  void noTextInAnIpAclHaltsTheMachine() throws IOException {
    List<String> pieces =
        List.of("", ":", "::", ".", "1", "ffff", "1.2.3.4", "%", "[", "]", "/", "-", "٣");
    Random random = new Random(1);
    Set<Code> codes = new HashSet<>();
    for (int round = 0; round < 20_000; round++) {
      String text =
          random
              .ints(random.nextInt(7), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      write(
          new Call(
              OpCode.setACL,
              new SetACLRequest("/missing", List.of(new ACL(1, new Id("ip", text))), -1)));
      codes.add(results.code);
    }
    assertEquals(Set.of(Code.INVALIDACL, Code.NONODE), codes);
  }

  @Test
  void sessionsAndContainersEndAsUsualAfterTheTimeWasSetBack() throws IOException {
    write(Op.create("/c", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
    write(Call.ephemeral("/c/e"));
    time -= 365 * 86_400_000L;
    pass(BEAT, 1, 2);
    lose(connection);
    results.deleted.clear();
    pass(TIMEOUT - BEAT, 1, 2);
    assertEquals(List.of(), results.deleted);
    pass(2 * BEAT, 1, 2);
    assertEquals(Set.of("/e", "/c/e", "/c"), Set.copyOf(results.deleted));
  }
}
