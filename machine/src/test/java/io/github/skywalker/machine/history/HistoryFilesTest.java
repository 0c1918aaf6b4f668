package io.github.skywalker.machine.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.HistoryPage.Piece;
import io.github.skywalker.api.HistoryPage.Position;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFilesTest {
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final byte[] KEY = {7};

  @TempDir Path data;

  private final Time time = new Time();
  private HistoryFiles files;

  /** A clock, and a loop that runs when the clock advances. */
  private static final class Time implements RunLoop, Clock {
    private record Task(long nanos, Runnable run) {}

    private final PriorityQueue<Task> tasks =
        new PriorityQueue<>(Comparator.comparingLong(Task::nanos));
    private long now = 1_000_000_000;

    @Override
    public long nanos() {
      return now;
    }

    @Override
    public void execute(Runnable task) {
      at(now, task);
    }

    @Override
    public Timer at(long nanos, Runnable run) {
      Task task = new Task(nanos, run);
      tasks.add(task);
      return () -> tasks.remove(task);
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void close() {}

    void advance(Duration by) {
      long end = now + by.toNanos();
      while (!tasks.isEmpty() && tasks.element().nanos <= end) {
        now = Math.max(now, tasks.element().nanos);
        tasks.remove().run.run();
      }
      now = end;
    }
  }

  @BeforeEach
  void open() throws IOException {
    open(1 << 30, 0);
  }

  private void open(long maxBytes, long reserveBytes) throws IOException {
    time.tasks.clear();
    files =
        new HistoryFiles(
            new FileDisk(), data.resolve("history"), maxBytes, reserveBytes, time, time, time);
  }

  /** Each instance has its number as its time, after the first second. */
  private InstanceNotes begin(long kept, int group, long instance, byte[] note) {
    InstanceNotes notes =
        requireNonNull(files.notes(kept, group, instance, 1000 + instance, 999 + instance));
    notes.append(new byte[] {8}, note, 1);
    notes.append(KEY, note, note.length);
    return notes;
  }

  private void execute(int group, long first, long last, String text) {
    for (long instance = first; instance <= last; instance++) {
      begin(DAY, group, instance, (text + instance).getBytes(UTF_8)).end();
    }
  }

  private List<Piece> read(int group, Position from, long since) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    HistoryPage page;
    Position next = from;
    do {
      page = files.read(group, KEY, next, since);
      assertTrue(page.pieces().stream().mapToInt(each -> each.bytes().length).sum() < 1 << 20);
      pieces.addAll(page.pieces());
      next = page.next();
    } while (!page.isLast());
    return pieces;
  }

  private List<String> texts(int group, Position from, long since) throws IOException {
    return read(group, from, since).stream().map(each -> new String(each.bytes(), UTF_8)).toList();
  }

  private List<Path> stored() throws IOException {
    try (Stream<Path> all = Files.list(data.resolve("history"))) {
      return all.toList();
    }
  }

  @Test
  void theNotesOfOneKeyAndGroupAreReadBackwardsUpToATime() throws IOException {
    execute(1, 1, 3, "a");
    execute(2, 1, 9, "other");
    execute(1, 4, 5, "a");

    assertEquals(List.of("a5", "a4", "a3", "a2", "a1"), texts(1, Position.NEWEST, 0));
    assertEquals(List.of("a4", "a3"), texts(1, Position.at(4), 1003));
  }

  @Test
  void aGroupForgetsOnlyItsOwnEarlierRecords() throws IOException {
    files.forget(DAY, 1);
    assertFalse(Files.exists(data.resolve("history")));
    execute(1, 1, 4, "wrong");
    execute(2, 1, 1, "other");

    files.forget(DAY, 1);
    open();

    assertEquals(List.of(), texts(1, Position.NEWEST, 0));
    execute(1, 4, 5, "right");
    assertEquals(List.of("right5", "right4"), texts(1, Position.NEWEST, 0));
    assertEquals(List.of(), texts(1, Position.at(3), 0));
    assertEquals(List.of("other1"), texts(2, Position.NEWEST, 0));
  }

  @Test
  void instancesThatAStartExecutesAgainAreReadOnce() throws IOException {
    execute(1, 1, 4, "first");
    var _ = begin(DAY, 1, 5, new byte[300_000]); // The process dies in this instance.
    time.advance(Duration.ofMillis(250));
    open();
    execute(1, 4, 5, "again");

    assertEquals(
        List.of("again5", "again4", "first3", "first2", "first1"), texts(1, Position.NEWEST, 0));
  }

  @Test
  void readingEndsAtAGap() throws IOException {
    execute(1, 1, 3, "a");
    execute(1, 6, 7, "a");

    HistoryPage page = files.read(1, KEY, Position.NEWEST, 0);

    assertEquals(2, page.pieces().size());
    assertTrue(page.isLast());
    assertEquals(5, page.next().instance());
    assertEquals(1005, page.sinceMillis().orElseThrow());
  }

  @Test
  void aDamagedRecordIsAGap() throws IOException {
    execute(1, 1, 3, "a");
    files.close();
    byte[] content = Files.readAllBytes(stored().getFirst());
    content[content.length - 1] ^= 1;
    Files.write(stored().getFirst(), content);
    open();
    execute(1, 4, 4, "a");

    assertEquals(List.of("a4"), texts(1, Position.NEWEST, 0));
    assertEquals(List.of("a2", "a1"), texts(1, Position.at(2), 0));
  }

  @Test
  void aLargeNoteSpansFilesAndPages() throws IOException {
    byte[] large = new byte[9 << 20];
    new Random(1).nextBytes(large);
    begin(DAY, 1, 1, large).end();

    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    read(1, Position.NEWEST, 0).reversed().forEach(each -> joined.writeBytes(each.bytes()));

    assertArrayEquals(large, joined.toByteArray());
    assertTrue(stored().size() > 1);
  }

  @Test
  void allGroupsTogetherStayWithinTheBytesOfTheNode() throws IOException {
    open(1 << 20, 0);
    for (int instance = 1; instance <= 100; instance++) {
      for (int group = 1; group <= 30; group++) {
        begin(DAY + group % 2, group, instance, new byte[1000]).end();
      }
      time.advance(Duration.ofMillis(250));
      assertTrue(stored().stream().mapToLong(file -> file.toFile().length()).sum() <= 1 << 20);
    }

    int kept = read(30, Position.NEWEST, 0).size();
    assertTrue(kept > 25 && kept < 34, kept + " instances");
  }

  @Test
  void anIdleNodeDeletesEachHistoryAfterItsOwnTimeAlsoAfterAStart() throws IOException {
    begin(DAY, 1, 1, KEY).end();
    begin(3 * DAY, 2, 1, KEY).end();

    time.advance(Duration.ofHours(24));
    assertEquals(1, read(1, Position.NEWEST, 0).size());
    time.advance(Duration.ofHours(2));
    assertEquals(0, read(1, Position.NEWEST, 0).size());
    assertNull(files.notes(DAY, 1, 1, 1001, 1000), "a start must not bring it back");

    open();
    assertEquals(1, read(2, Position.NEWEST, 0).size());
    time.advance(Duration.ofDays(3));
    assertEquals(List.of(), stored());
    assertTrue(time.tasks.isEmpty());
  }

  @Test
  void theHistoryGivesWayToTheReserveOfTheDisk() throws IOException {
    execute(1, 1, 3, "a");
    files.close();
    open(1 << 30, Long.MAX_VALUE / 2);

    execute(1, 4, 4, "a");
    time.advance(Duration.ofSeconds(2));

    assertEquals(List.of(), stored());
    assertFalse(files.release());
  }
}
