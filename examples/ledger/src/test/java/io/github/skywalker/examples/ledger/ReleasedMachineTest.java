package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the ledger in version 0 with the machine of the last release. */
@Tag("upgrade")
final class ReleasedMachineTest {
  @TempDir Path directory;

  private final Random random = new Random(1);

  /** Runs the released machine with the API of this build. */
  private static final class ReleasedClasses extends URLClassLoader {
    ReleasedClasses() throws IOException, InterruptedException {
      super(
          new URL[] {Path.of(Releases.jar("--ledger")).toUri().toURL()},
          Ledger.class.getClassLoader());
    }

    QueryMachine newLedger() throws ReflectiveOperationException {
      Constructor<?> constructor = findClass(Ledger.class.getName()).getDeclaredConstructor();
      constructor.setAccessible(true);
      return (QueryMachine) constructor.newInstance();
    }
  }

  @Test
  void bothHaveEqualRepliesAndLoadTheCheckpointsOfTheOther() throws Exception {
    try (ReleasedClasses classes = new ReleasedClasses();
        RocksEngine engine = RocksEngine.builder().build()) {
      Ledger ledger = new Ledger(engine.open(directory.resolve("new")), Release.NEWEST);
      QueryMachine released = classes.newLedger();
      for (int instance = 1; instance <= 5000; instance++) {
        String command = command();
        Execution execution =
            new Execution(0, instance, 1, ByteBuffer.wrap(command.getBytes(ISO_8859_1)));
        assertArrayEquals((byte[]) released.execute(execution), ledger.execute(execution), command);
        byte[] question = name().getBytes(ISO_8859_1);
        assertArrayEquals(released.query(question), ledger.query(question), command);
        if (instance % 2000 == 1) {
          Path ofReleased = checkpoint(released);
          released.checkpoint().orElseThrow().restore(instance, checkpoint(ledger));
          ledger.checkpoint().orElseThrow().restore(instance, ofReleased);
        }
      }
    }
  }

  private Path checkpoint(QueryMachine machine) throws IOException {
    Path files = Files.createTempDirectory(directory, "checkpoint");
    try (Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    return files;
  }

  private String command() {
    String amount = any("1", "7", "500", "0", "-1", "01", "x", "", "9".repeat(17), "9".repeat(19));
    return any(
        "open " + name(),
        "deposit " + name() + " " + amount,
        "transfer " + name() + " " + name() + " " + amount,
        "split " + name() + " " + amount,
        any("", "open", "open/1", "transfer a"));
  }

  /** In ISO 8859-1, the umlaut is malformed UTF-8. */
  private String name() {
    return any("a", "a", "B", "B", "_.-", "n" + random.nextInt(200), "", "ü", "a 1", "t/a");
  }

  private String any(String... texts) {
    return texts[random.nextInt(texts.length)];
  }
}
