package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.util.concurrent.Futures;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses more databases than an engine has places. */
@Tag("extended")
@Tag("real-time")
class OpenDatabasesTest {
  /** Two databases with up to three tables fit. */
  private static final int OPEN_FILES = 20;

  private static final byte[] KEY = bytes("key");

  private final List<RocksDatabase> databases = new ArrayList<>();

  @TempDir Path directory;

  private RocksEngine engine;

  @BeforeEach
  void start() throws IOException {
    start(OPEN_FILES);
  }

  private void start(int openFiles) throws IOException {
    engine = RocksEngine.builder().openFiles(openFiles).build();
    databases.clear();
    for (int number = 0; number < 4; number++) {
      databases.add(engine.open(directory.resolve("db" + number)));
    }
  }

  @AfterEach
  void stop() {
    engine.close();
  }

  private void write(int number, long instance) {
    databases.get(number).put(KEY, bytes(number + " at " + instance));
    databases.get(number).commit(instance);
  }

  private void writeAll() {
    IntStream.range(0, 4).forEach(number -> write(number, 10 + number));
  }

  /** Reads a page, because the cache of rows would answer a {@code get} of a closed database. */
  private String read(int number) {
    return text(databases.get(number).page(KEY, Keys.after(KEY), 2).getFirst().value());
  }

  private List<Integer> open() {
    return IntStream.range(0, 4)
        .filter(number -> databases.get(number).handle().present() != null)
        .boxed()
        .toList();
  }

  @Test
  void aNewDatabaseWithoutAPlaceGetsFilesWithItsFirstCommit() throws IOException {
    assertNull(databases.get(3).get(KEY));
    assertEquals(List.of(), MoreFiles.listFiles(directory.resolve("db3")));
    assertEquals(List.of(0, 1), open());

    write(3, 1);

    assertEquals(List.of(1, 3), open());
  }

  @Test
  void theDatabaseThatHasBeenIdleLongestClosesAndKeepsItsCommits() {
    writeAll();
    assertEquals("2 at 12", read(2));

    assertEquals("0 at 10", read(0));

    assertEquals(List.of(0, 2), open());
    assertEquals(List.of("1 at 11", "3 at 13"), List.of(read(1), read(3)));
  }

  @Test
  void aNewTableThatExceedsTheOpenFilesClosesAnIdleDatabase() throws IOException {
    stop();
    start(OPEN_FILES + 1);
    write(2, 1);
    assertEquals(List.of(0, 1, 2), open());

    databases.get(2).flush();
    Await.slowly(10, "the idle database to close")
        .until(() -> read(2).equals("2 at 1") && open().equals(List.of(1, 2)));
  }

  @Test
  void aStartOpensOnlyTheDatabasesThatWereOpenAtTheEnd() throws IOException {
    writeAll();
    assertEquals("0 at 10", read(0));
    write(0, 20); // Its mark is from instance 10.

    stop();
    start();

    assertEquals(List.of(0, 3), open());
    assertEquals(
        List.of(20L, 11L, 12L, 13L),
        databases.stream().map(RocksDatabase::committedInstance).toList());
    assertEquals("1 at 11", read(1));
  }

  @Test
  void aStartAfterAnOrderlyEndOpensOnlyTheLastFewDatabases() throws IOException {
    writeAll();
    databases.forEach(RocksDatabase::close);
    stop();
    start();

    assertEquals(List.of(3), open());
    assertEquals(12, databases.get(2).committedInstance());
  }

  @Test
  void aStartAfterACrashOpensOnlyTheDatabasesWithNewTables() throws IOException {
    writeAll();
    assertEquals("0 at 10", read(0));
    assertEquals("1 at 11", read(1));
    write(0, 20);
    write(1, 21);
    databases.get(1).flush();
    Path crashed = Files.createDirectory(directory.resolve("crashed"));
    for (String name : List.of("db0", "db1")) {
      Files.createDirectory(crashed.resolve(name));
      for (Path file : MoreFiles.listFiles(directory.resolve(name))) {
        Files.copy(file, crashed.resolve(name).resolve(file.getFileName()));
      }
    }
    stop();
    directory = crashed;
    start();

    assertEquals(List.of(1), open().stream().filter(number -> number < 2).toList());
    assertEquals(10, databases.get(0).committedInstance());
    assertEquals(21, databases.get(1).committedInstance());
    assertEquals("0 at 10", read(0));
  }

  @Test
  void aChangedMarkDoesNotCount() throws IOException {
    writeAll();
    stop();
    Path mark = directory.resolve("db0").resolve(IdleMark.FILE);
    Files.writeString(mark, Files.readString(mark).replace("instance=10", "instance=19"));

    start();

    assertEquals(10, databases.get(0).committedInstance());
  }

  @Test
  void aSnapshotOrHalfAnInstanceKeepsADatabaseOpen() {
    write(0, 1);
    databases.get(1).put(KEY, bytes("early"));
    databases.get(1).writeEarly();
    try (RocksSnapshot snapshot = databases.get(0).snapshot()) {
      write(0, 2);
      write(2, 1);
      write(3, 1);

      assertEquals(List.of(0, 1, 3), open());
      assertEquals("0 at 1", text(snapshot.get(KEY)));
    }
    databases.get(1).commit(1);
    write(2, 2);

    assertEquals(List.of(1, 2), open());
    assertEquals("early", read(1));
  }

  @Test
  void aDatabaseWaitsForAPlaceWhileSnapshotsHoldAll() {
    writeAll();
    RocksSnapshot first = databases.get(2).snapshot();
    try (RocksSnapshot second = databases.get(3).snapshot()) {
      assertEquals("2 at 12", text(first.get(KEY)));
      assertEquals("3 at 13", text(second.get(KEY)));
      FutureTask<String> waiting = new FutureTask<>(() -> read(0));
      Thread reader = new Thread(waiting);
      reader.start();
      while (reader.getState() != Thread.State.TIMED_WAITING) {
        assertFalse(waiting.isDone());
        Thread.onSpinWait();
      }
      first.close();

      assertEquals("0 at 10", Futures.getUnchecked(waiting));
      assertEquals(List.of(0, 3), open());
    }
  }

  @Test
  void theFirstUseFindsDamageAndTheNextStartRebuilds() throws IOException {
    writeAll();
    for (Path file : MoreFiles.listFiles(directory.resolve("db0"))) {
      if (TableFiles.isTable(file.toString())) {
        Files.delete(file);
      }
    }

    assertTrue(
        DamagedStateException.isCauseOf(assertThrows(UncheckedIOException.class, () -> read(0))));

    assertFalse(databases.get(0).isUsable());
    assertEquals("1 at 11", read(1));
    stop();
    start();
    assertEquals(0, databases.get(0).committedInstance());
  }

  @Test
  void moreThreadsThanPlacesLoseNoCommit() {
    IntStream.range(0, 4)
        .mapToObj(number ->
            CompletableFuture.runAsync(
                () -> {
                  for (int instance = 1; instance <= 15; instance++) {
                    write(number, instance);
                    assertEquals(number + " at " + instance, read(number));
                  }
                },
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
