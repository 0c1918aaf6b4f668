package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.machine.feed.ShardSplit;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.PageFile;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rules E10, E11. */
final class SessionTableTest {
  private static final int MACHINE = 1001;

  private final StoredResults store = new StoredResults();
  private SessionTable table = new SessionTable(store);
  private long instance;
  private long time = 1;
  private int executed;
  private int outputBytes = 1;
  private boolean hasOutputs = true;

  /** Executes one value. The first byte of each output is the number of the execution. */
  private List<SessionResult> execute(SessionStep... steps) {
    return execute(
        Stream.of(steps)
            .map(step -> step.payload(1))
            .map(bytes -> new Entry(1, 1, 1, Entry.SESSION, 0, bytes, 0, bytes.length))
            .toList());
  }

  private List<SessionResult> executeRun(SessionStep first, int values) {
    byte[] bytes =
        RunEntry.encode(first, Collections.nCopies(values, ByteString.EMPTY), List.of(), 0);
    return execute(List.of(new Entry(1, 1, 1, Entry.RUN, 0, bytes, 0, bytes.length)));
  }

  private List<SessionResult> execute(List<Entry> entries) {
    table.expire(time);
    Commands commands = Commands.of(entries, Collections.nCopies(entries.size(), Verdict.EXECUTE));
    SessionTable.Pass pass = table.new Pass(++instance, time, commands, ShardSplit.NONE);
    Object[] outputs = new Object[commands.headers().size()];
    for (int i = 0; i < outputs.length; i++) {
      if (pass.due.verdicts().get(i) == Verdict.EXECUTE) {
        executed++;
        outputs[i] = hasOutputs ? Arrays.copyOf(new byte[] {(byte) executed}, outputBytes) : null;
      }
    }
    return Stream.of(
            pass.finish(
                outputs.clone(), new ValueOutputs(SpillStore.onHeap(), true), machine -> true))
        .map(SessionResult.class::cast)
        .toList();
  }

  private List<Kind> kinds(SessionStep... steps) {
    return execute(steps).stream().map(SessionResult::kind).toList();
  }

  private long open() {
    return execute(new SessionStep(7, 0, 0, Entry.TOMBSTONE)).get(0).number();
  }

  private static SessionStep proposal(long session, long sequence) {
    return new SessionStep(session, sequence, 0, MACHINE);
  }

  private static SessionStep cancellation(long session, long sequence) {
    return new SessionStep(session, sequence, 0, Entry.TOMBSTONE);
  }

  @Test
  void aRunThatRepeatsSomeProposalsExecutesOnlyTheOthers() {
    long id = open();
    execute(proposal(id, 1), cancellation(id, 2));

    List<SessionResult> results = executeRun(proposal(id, 1), 4);

    assertEquals(3, executed);
    assertEquals(
        List.of(Kind.EXECUTED, Kind.CANCELLED, Kind.EXECUTED, Kind.EXECUTED),
        results.stream().map(SessionResult::kind).toList());
    assertEquals(List.of(2L, 0L, 3L, 3L), results.stream().map(SessionResult::number).toList());
    assertArrayEquals(new byte[] {3}, (byte[]) execute(proposal(id, 4)).get(0).output());
  }

  @Test
  void aRunBehindAMissingProposalHasNoEffect() {
    long id = open();

    assertEquals(
        Collections.nCopies(3, SessionResult.of(Kind.EARLY)), executeRun(proposal(id, 2), 3));

    assertEquals(0, executed);
    assertEquals(List.of(Kind.EXECUTED), kinds(proposal(id, 1)));
  }

  @Test
  void theCommonResultOfARunIsConfirmedInPartsAndSurvivesACheckpoint() throws IOException {
    hasOutputs = false;
    long id = open();
    SessionResult common = executeRun(proposal(id, 1), 5).get(0);
    SessionResult forgotten = SessionResult.of(Kind.FORGOTTEN);
    SessionStep confirmsTwo = new SessionStep(id, 1, 2, MACHINE);
    List<SessionResult> expected = List.of(forgotten, forgotten, common, common, common);

    assertEquals(expected, executeRun(confirmsTwo, 5));
    table.restore(table.encode());
    assertEquals(expected, executeRun(confirmsTwo, 5));
    assertEquals(5, executed);
  }

  @Test
  void onlyTheNextNumberIsExecutedAndTheFirstEntryDecides() {
    long id = open();
    assertNotEquals(id, open());
    assertEquals(
        List.of(
            Kind.EARLY,
            Kind.EXECUTED,
            Kind.EXECUTED,
            Kind.CANCELLED,
            Kind.CANCELLED,
            Kind.EXECUTED),
        kinds(
            proposal(id, 2),
            proposal(id, 1),
            cancellation(id, 1),
            cancellation(id, 2),
            proposal(id, 2),
            proposal(id, 3)));
    assertEquals(2, executed);
  }

  @Test
  void aCheckpointKeepsTheResultsUntilTheSenderHasThem() throws IOException {
    long id = open();
    execute(proposal(id, 1), proposal(id, 2), new SessionStep(id, 3, 1, MACHINE));
    byte[] checkpoint = table.encode();
    table = new SessionTable(store);
    table.restore(checkpoint);

    assertEquals(List.of(Kind.FORGOTTEN), kinds(proposal(id, 1)));
    assertArrayEquals(new byte[] {2}, (byte[]) execute(proposal(id, 2)).get(0).output());
    assertNotEquals(id, open());
    assertEquals(3, executed);
  }

  @Test
  void aSessionEndsByTheTimeOfTheGroupOrForNewerOnes() {
    long idle = open();
    long used = open();
    time += SessionTable.RETENTION_MILLIS;
    execute(proposal(used, 1));
    time++;
    assertEquals(List.of(Kind.EXPIRED, Kind.EXECUTED), kinds(proposal(idle, 1), proposal(used, 2)));

    for (int i = 0; i < SessionTable.MAX_SESSIONS; i++) {
      open();
    }
    assertEquals(List.of(Kind.EXPIRED), kinds(proposal(used, 3)));
  }

  private long open(int host, int port) {
    long owner = (long) host << Integer.SIZE | port;
    return execute(new SessionStep(7, 0, owner, Entry.TOMBSTONE)).get(0).number();
  }

  @Test
  void aConnectionWithManySessionsEndsOnlyItsOwn() throws IOException {
    long ofNode = open();
    long ofNeighbour = open(1, 1);
    long first = open(1, 2);
    for (int i = 0; i < SessionTable.MAX_SESSIONS; i++) {
      open(1, 2);
    }
    byte[] checkpoint = table.encode();
    table = new SessionTable(store);
    table.restore(checkpoint);
    long ofNewcomer = open(2, 1);

    assertEquals(
        List.of(Kind.EXECUTED, Kind.EXECUTED, Kind.EXECUTED, Kind.EXPIRED),
        kinds(
            proposal(ofNode, 1),
            proposal(ofNeighbour, 1),
            proposal(ofNewcomer, 1),
            proposal(first, 1)));
  }

  @Test
  void aHostWithManyConnectionsEndsOnlyItsOwnSessions() {
    long other = open(-1, 1);
    open(-1, 1);
    long first = open(2, 1);
    for (int port = 2; port <= SessionTable.MAX_SESSIONS; port++) {
      open(2, port);
    }

    assertEquals(
        List.of(Kind.EXECUTED, Kind.EXPIRED), kinds(proposal(other, 1), proposal(first, 1)));
  }

  @Test
  void resultsBeyondTheLimitAreForgottenAndNotExecutedAgain() {
    outputBytes = SessionTable.MAX_OUTPUT_BYTES;
    long first = open();
    long second = open();
    execute(proposal(first, 1));
    execute(proposal(second, 1));
    assertEquals(
        List.of(Kind.FORGOTTEN, Kind.EXECUTED), kinds(proposal(first, 1), proposal(second, 1)));
    assertEquals(2, executed);
  }

  /** Executes a proposal in a new group of the same node. Returns the result of a repetition. */
  private Supplier<Kind> proposeInNewGroup(int bytes) {
    SessionTable group = new SessionTable(store);
    table = group;
    outputBytes = bytes;
    long id = open();
    execute(proposal(id, 1));
    return () -> {
      table = group;
      return kinds(proposal(id, 1)).get(0);
    };
  }

  @Test
  void allGroupsOfANodeShareOneBoundAndTheNewestOutputsStay() {
    List<Supplier<Kind>> groups =
        Stream.generate(() -> proposeInNewGroup(1 << 20)).limit(100).toList();
    List<Kind> repeated = groups.stream().map(Supplier::get).toList();

    assertEquals(Collections.nCopies(85, Kind.FORGOTTEN), repeated.subList(0, 85));
    assertEquals(Collections.nCopies(15, Kind.EXECUTED), repeated.subList(85, 100));
    assertEquals(100, executed);
  }

  @Test
  void smallResultsAreDisplacedOnlyBySmallOnes() {
    Supplier<Kind> small = proposeInNewGroup(1);
    for (int i = 0; i < 5; i++) {
      proposeInNewGroup(SessionTable.MAX_OUTPUT_BYTES);
    }
    assertEquals(Kind.EXECUTED, small.get());

    for (int i = 0; i < StoredResults.MAX_SMALL_BYTES / 1_000; i++) {
      proposeInNewGroup(1_000);
    }
    assertEquals(Kind.FORGOTTEN, small.get());
  }

  @Test
  void confirmedAndReplacedResultsDisplaceNoOthers() throws IOException {
    Supplier<Kind> idle = proposeInNewGroup(1 << 20);
    table = new SessionTable(store);
    outputBytes = SessionTable.MAX_OUTPUT_BYTES;
    long busy = open();
    for (int sequence = 1; sequence <= 3; sequence++) {
      execute(new SessionStep(busy, sequence, sequence - 1, MACHINE));
      table.restore(table.encode());
    }
    assertEquals(Kind.EXECUTED, idle.get());
  }

  @Test
  void aLateCopyOfAnEndedSessionIsNotExecutedEvenIfItsOpeningIsRepeated() {
    long id = open();
    execute(proposal(id, 1));

    execute(SessionStep.end(id));
    assertEquals(0, table.size());
    open();

    assertEquals(List.of(Kind.EXPIRED, Kind.EXPIRED), kinds(proposal(id, 1), proposal(id, 2)));
    assertEquals(1, executed);
  }

  @Test
  void oneValueAtTheNamedTimeEndsAllSessionsAlsoAfterAResetOfTheTime() throws IOException {
    assertEquals(Long.MAX_VALUE, table.allExpireAt());
    time = 5_000;
    open();
    time = 1_000;
    for (int i = 0; i < 3 * OpenSessions.MAX_RECENT; i++) {
      open();
    }
    table.restore(table.encode());

    table.expire(table.allExpireAt() - 1);
    assertEquals(1 + 3 * OpenSessions.MAX_RECENT, table.size());
    table.expire(table.allExpireAt());
    assertEquals(Long.MAX_VALUE, table.allExpireAt());
  }

  @Test
  void theSessionsOfAllGroupsShareOneBoundAndKeepTheirStateOnDisk(@TempDir Path directory)
      throws IOException {
    int maxBytes = 32 << 10;
    StoredResults node =
        new StoredResults(
            new PageFile(new FileDisk(), directory, "pages", 0), maxBytes, null, null);
    List<SessionTable> groups = Stream.generate(() -> new SessionTable(node)).limit(20).toList();
    List<Long> ids = List.of();
    for (SessionTable group : groups) {
      table = group;
      ids = Stream.generate(this::open).limit(200).toList();
      ids.forEach(id -> execute(proposal(id, 1)));
    }
    assertTrue(node.requestPages.heapBytes() < maxBytes + 2 * PageFile.PAGE_BYTES);

    for (SessionTable group : groups) {
      table = group;
      table.restore(table.encode());
      for (long id : ids) {
        assertEquals(List.of(Kind.EXECUTED, Kind.EARLY), kinds(proposal(id, 1), proposal(id, 3)));
      }
    }
    assertEquals(20 * 200, executed);
  }

  @Test
  void parkedSessionsExpireInTheOrderOfTheirUse() {
    List<Long> ids = new ArrayList<>(Stream.generate(this::open).limit(500).toList());
    Collections.shuffle(ids, new Random(1));
    for (long id : ids) {
      time++;
      execute(proposal(id, 1));
    }

    time += SessionTable.RETENTION_MILLIS - 199;
    assertEquals(
        List.of(Kind.EXPIRED, Kind.EXECUTED),
        kinds(proposal(ids.get(299), 2), proposal(ids.get(300), 2)));
    assertEquals(200, table.size());
  }

  /** A backup was restored, or a group was recovered from a replica that lagged. */
  @Test
  void aSessionEndsIfTheGroupHasLostProposalsThatItHadAnswered() throws IOException {
    long id = open();
    execute(proposal(id, 1));
    byte[] backup = table.encode();
    execute(proposal(id, 2));
    table.restore(backup);
    assertEquals(
        List.of(Kind.EXPIRED, Kind.EXPIRED),
        kinds(new SessionStep(id, 3, 2, MACHINE), proposal(id, 2)));
  }
}
