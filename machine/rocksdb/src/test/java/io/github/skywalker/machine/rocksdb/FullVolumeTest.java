package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes whose state fills small volumes. Rules C13 to C15, C19. */
@Tag("long")
@Tag("real-time")
class FullVolumeTest {
  private static final int VOLUME_MEBIBYTES = 256;
  private static final int VALUE_BYTES = 32 << 10;
  private static final int VOLUME_KEYS = (VOLUME_MEBIBYTES << 20) / VALUE_BYTES;
  private static final int IN_FLIGHT = 32;
  private static final int MANY_IN_FLIGHT = 256;
  private static final long RESERVE_BYTES = 32 << 20;
  private static final String PADDING = " ".repeat(VALUE_BYTES);
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  /** Stores values that cannot be compressed, under keys in no order. */
  private final class Blobs extends RocksMachine<String, String, String> {
    private final int node;
    private final DatabaseHandle firstDatabase;

    Blobs(int node, RocksDatabase database) {
      super(database, CODECS);
      this.node = node;
      this.firstDatabase = database.handle();
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return emits ? Optional.of(FeedOptions.DEFAULT) : Optional.empty();
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      String[] words = command.split(" ", 3);
      switch (words[0]) {
        case "put" -> {
          byte[] value = new byte[VALUE_BYTES];
          new SplittableRandom(words[1].hashCode()).nextBytes(value);
          state.put(key(words[1]), value);
          if (emits) {
            execution.effects().emit(new byte[1], value);
          }
        }
        case "delete" -> state.delete(key(words[1]));
        case "stall" -> {
          if (node == Integer.parseInt(words[1])) { // Like a write on a disk that stays full.
            RocksWriter writer = firstDatabase.present().writer;
            Await.slowly(300, "the end of the wait").until(writer::isStopping);
            throw new UncheckedIOException(new IOException("the disk is full"));
          }
        }
        case "empty" -> state.deleteRange(bytes("0"), bytes("A"));
        default -> state.deleteRange(bytes("0"), bytes("5"));
      }
      return "done";
    }

    @Override
    protected String answer(String number, KeyValueReader state) {
      return state.get(key(number)) == null ? "absent" : "present";
    }

    private static byte[] key(String number) {
      return bytes(new StringBuilder(number).reverse().toString());
    }
  }

  @TempDir Path directory;
  private final Closer volumes = Closer.create();
  private final List<Member> members = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final RocksEngine.Builder engines = RocksEngine.builder();
  private Closer running = Closer.create();
  private UnaryOperator<GroupOptions.Builder> groupOptions = group -> group;
  private int groups = 1;
  private boolean emits;
  private int segmentMebibytes = 8;

  /** The load ends after this many refused batches. */
  private int refusals = 1;

  private Path volume(Member member) {
    return directory.resolve("volume-" + member.nodeId());
  }

  private void create(int count) throws Exception {
    create(Collections.nCopies(count, VOLUME_MEBIBYTES));
  }

  private void create(List<Integer> mebibytes) throws Exception {
    for (int id = 1; id <= mebibytes.size(); id++) {
      Member member = new Member(id, "127.0.0.1", FreePorts.find());
      members.add(member);
      volumes.register(SmallMount.at(Files.createDirectory(volume(member)), mebibytes.get(id - 1)));
    }
    restart();
  }

  private void restart() throws Exception {
    running.close();
    running = Closer.create();
    nodes.clear();
    for (Member member : members) {
      RocksEngine engine = engines.build();
      running.register(engine::close);
      NodeOptions.Builder options =
          NodeOptions.builder()
              .self(member)
              .dataDirectory(volume(member).resolve("node"))
              .segmentBytes(segmentMebibytes << 20)
              .diskReserveBytes(RESERVE_BYTES);
      for (int group = 0; group < groups; group++) {
        Blobs machine =
            new Blobs(member.nodeId(), engine.open(volume(member).resolve("state/" + group)));
        options.group(
            groupOptions
                .apply(GroupOptions.builder(group))
                .foundingMembers(members)
                .machine(machine)
                .build());
      }
      Node node = PaxosNode.start(options.build());
      running.register(node::close);
      nodes.add(node);
    }
  }

  @AfterEach
  void stop() throws Exception {
    try (volumes) {
      running.close();
    }
  }

  /** Executes commands, and returns false if one was refused. A node may pause for a while. */
  private boolean run(List<String> commands) {
    List<ProposeResult> results =
        Await.slowly(60, "results")
            .until(
                () ->
                    commands.stream()
                        .map(each ->
                            nodes
                                .get(0)
                                .propose(groupOf(each), CODECS.command(each))
                                .orTimeout(60, TimeUnit.SECONDS))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList(),
                all -> all.stream().allMatch(each -> each.status() == Status.OK));
    return results.stream().noneMatch(FullVolumeTest::isRefusal);
  }

  private static boolean isRefusal(ProposeResult result) {
    try {
      CODECS.result(result);
      return false;
    } catch (RefusedException refused) {
      assertTrue(refused.getMessage().contains("are full; delete data"), refused::getMessage);
      return true;
    }
  }

  private int groupOf(String command) {
    String[] words = command.split(" ", 3);
    return words.length == 1 ? 0 : Integer.parseInt(words[1]) % groups;
  }

  private boolean put(int first) {
    return run(
        IntStream.range(first, first + IN_FLIGHT).mapToObj(key -> "put " + key + PADDING).toList());
  }

  private void putWhenPossible(int first) {
    Await.slowly(60, "space").pollInterval(Duration.ofMillis(500)).until(() -> put(first));
  }

  @Test
  void aStateThatFillsTheVolumeCanBeDeletedKeyByKey() throws Exception {
    fillAndDelete(1, false);
  }

  @Test
  void aStateThatFillsThreeVolumesCanBeDeletedAsARange() throws Exception {
    fillAndDelete(3, true);
  }

  @Test
  void manySmallGroupsThatFillTheVolumeCanBeDeleted() throws Exception {
    groups = 251;
    engines.memoryBytes(16 << 20);
    fillAndDelete(1, false);
  }

  /** The write buffers are larger than the reserve, and refused commands keep filling the log. */
  @Test
  void manySmallGroupsCanBeDeletedAfterALoadThatIgnoresRefusals() throws Exception {
    groups = 251;
    refusals = 48;
    fillAndDelete(1, false);
  }

  /**
   * The load is faster than the flushes, and the log shrinks only after hundreds of checkpoints.
   */
  @Test
  void aFastLoadOnManyGroupsIsRefusedBeforeTheVolumeIsFull() throws Exception {
    groups = 401;
    segmentMebibytes = 4;
    engines.memoryBytes(512 << 20);
    create(1);
    Semaphore places = new Semaphore(MANY_IN_FLIGHT);
    AtomicInteger refused = new AtomicInteger();
    long leastFree = Long.MAX_VALUE;
    int keys = 0;
    for (; refused.get() < MANY_IN_FLIGHT; keys++) {
      assertTrue(places.tryAcquire(60, TimeUnit.SECONDS), "no answers");
      if (!nodes.get(0).health().isReady()) {
        Await.slowly(120, "the end of a pause").until(() -> nodes.get(0).health().isReady());
      }
      var _ =
          nodes
              .get(0)
              .propose(keys % groups, CODECS.command("put " + keys + PADDING))
              .thenAccept(result -> {
                refused.addAndGet(result.status() == Status.OK && isRefusal(result) ? 1 : 0);
                places.release();
              });
      leastFree = Math.min(leastFree, freeBytes(members.get(0)));
    }
    assertTrue(leastFree > RESERVE_BYTES / 16, leastFree + " bytes were left");
    restart();

    assertTrue(run(IntStream.range(0, groups).mapToObj(group -> "clear " + group).toList()));

    putWhenPossible(keys);
    awaitHealth();
  }

  @Test
  void aMemberWithATooSmallVolumeFallsBehindAndReturnsAfterADeletion() throws Exception {
    create(List.of(4 * VOLUME_MEBIBYTES, 4 * VOLUME_MEBIBYTES, VOLUME_MEBIBYTES / 2));
    for (int keys = 0; keys < VOLUME_KEYS * 5 / 8; keys += IN_FLIGHT) {
      assertTrue(put(keys), "after " + keys + " values");
    }
    restart();
    Await.slowly(60, "a full disk").until(() -> !nodes.get(2).health().warnings().isEmpty());
    long free = freeBytes(members.get(2));
    assertTrue(free > RESERVE_BYTES / 8, free + " bytes are left");

    // No further instance follows, and the other disks have no need to compact.
    assertTrue(run(List.of("empty")));
    Await.slowly(120, "the return of the member")
        .until(() -> nodes.get(2).health().warnings().isEmpty());

    awaitHealth();
    assertEquals("absent", ask(nodes.get(2), 15));
  }

  @Test
  void aWriteThatWaitsForSpaceDoesNotBlockTheDeletionOfItsState() throws Exception {
    groupOptions = group -> group.keptInstances(0).keptCheckpoints(1);
    create(List.of(4 * VOLUME_MEBIBYTES, 4 * VOLUME_MEBIBYTES, VOLUME_MEBIBYTES));
    int keys = VOLUME_KEYS / 2;
    for (int key = 0; key < keys; key += IN_FLIGHT) {
      putWhenPossible(key);
    }
    assertEquals("present", ask(nodes.get(2), keys - 1));
    nodes.get(2).control().local().checkpoint(0).join();
    assertTrue(run(List.of("stall 3")));

    // These commands fill the log of node 3, and do not enlarge the state.
    for (int sent = 0; sent < keys; sent += IN_FLIGHT) {
      assertTrue(run(Collections.nCopies(IN_FLIGHT, "delete 14" + PADDING)));
    }

    nodes.subList(0, 2).forEach(node -> node.control().local().checkpoint(0).join());

    Await.slowly(60, "a repair in place")
        .until(() -> nodes.get(2).statistics().repairs().begun().get(RepairCause.NO_ROOM) > 0);
    long last = LocalReplica.of(nodes.get(0), 0).report().chosenUpTo();
    Await.slowly(90, "the return of the member")
        .until(() -> LocalReplica.of(nodes.get(2), 0).report().appliedUpTo() >= last);
    awaitHealth();
    assertEquals("absent", ask(nodes.get(2), 14));
    assertEquals("present", ask(nodes.get(2), 15));
  }

  private long freeBytes(Member member) {
    return volume(member).toFile().getUsableSpace();
  }

  private void fillAndDelete(int count, boolean byRange) throws Exception {
    create(count);
    int keys = 0;
    for (; keys < VOLUME_KEYS / 2; keys += IN_FLIGHT) {
      putWhenPossible(keys);
    }
    for (int refused = 0; refused < refusals; refused++) {
      while (put(keys)) {
        keys += IN_FLIGHT;
      }
    }
    restart();

    assertTrue(
        run(
            byRange
                ? List.of("clear")
                : IntStream.range(0, keys)
                    .filter(key -> key % 10 < 5)
                    .mapToObj(key -> "delete " + key)
                    .toList()));

    for (int added = 0; added < VOLUME_KEYS / 8; added += IN_FLIGHT) {
      putWhenPossible(keys + added);
    }
    awaitHealth();
    for (Node node : nodes) {
      assertEquals("absent", ask(node, 14));
      assertEquals("present", ask(node, 15));
    }
  }

  private void awaitHealth() {
    Await.slowly(60, "healthy nodes")
        .until(
            () -> nodes.stream().map(Node::health).toList(),
            all -> all.stream().allMatch(each -> each.isReady() && each.warnings().isEmpty()));
  }

  private String ask(Node node, int key) {
    byte[] query = CODECS.query(Integer.toString(key));
    return CODECS.result(node.query(key % groups, query, ReadConsistency.LINEARIZABLE).join());
  }

  @Test
  void eventsThatNobodyHoldsGiveWayWithoutARefusal() throws Exception {
    groups = 6;
    emits = true;
    create(1);
    for (int written = 0; written < 2 * VOLUME_KEYS; written += IN_FLIGHT) {
      assertTrue(put(0), "after " + written + " values");
    }
  }

  @Test
  void aThirdOfTheVolumeIsOverwrittenWithoutARefusal() throws Exception {
    create(1);
    for (int written = 0; written < 10 * VOLUME_KEYS; written += IN_FLIGHT) {
      assertTrue(put(written % (VOLUME_KEYS / 3)), "after " + written + " values");
    }
  }
}
