package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the ledger with the machines of releases. */
@Tag("upgrade")
@Tag("real-time")
final class ReleasedMachineTest {
  @TempDir Path directory;

  private final Random random = new Random(1);

  /** Runs the released machine and its classes for RocksDB with the API of this build. */
  private static final class ReleasedClasses extends URLClassLoader {
    ReleasedClasses(String jar) throws IOException {
      super(new URL[] {Path.of(jar).toUri().toURL()}, Ledger.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith(Ledger.class.getPackageName())
          && !name.startsWith(RocksEngine.class.getPackageName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    QueryMachine newLedger(Object... arguments) throws ReflectiveOperationException {
      Constructor<?> constructor = loadClass(Ledger.class.getName()).getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      return (QueryMachine) constructor.newInstance(arguments);
    }

    AutoCloseable newEngine() throws ReflectiveOperationException {
      Object builder = loadClass(RocksEngine.class.getName()).getMethod("builder").invoke(null);
      return (AutoCloseable) builder.getClass().getMethod("build").invoke(builder);
    }

    Object newestRelease() throws ReflectiveOperationException {
      Field newest = loadClass(Release.class.getName()).getField(Release.NEWEST.name());
      newest.setAccessible(true);
      return newest.get(null);
    }
  }

  /** Describes the events and messages of one execution. */
  private record RecordedEffects(List<String> lines) implements Effects {
    @Override
    public void emit(byte[] key, byte[] value) {
      lines.add("event " + new String(key, ISO_8859_1) + ": " + new String(value, ISO_8859_1));
    }

    @Override
    public boolean send(String group, byte[] command, int requiredVersion) {
      return lines.add("message to " + group + ": " + new String(command, ISO_8859_1));
    }

    @Override
    public int savepoint() {
      return lines.size();
    }

    @Override
    public void rollBack(int savepoint) {
      lines.subList(savepoint, lines.size()).clear();
    }
  }

  @Test
  void theMachineOfTheLastReleaseIsEqualInItsNewestVersion() throws Exception {
    try (ReleasedClasses classes = new ReleasedClasses(Releases.jar("--ledger"));
        AutoCloseable released = classes.newEngine();
        RocksEngine engine = RocksEngine.builder().build()) {
      Object database =
          released
              .getClass()
              .getMethod("open", Path.class)
              .invoke(released, directory.resolve("released"));
      assertEqualRepliesAndCheckpoints(
          classes.newLedger(database, classes.newestRelease()), engine);
    }
  }

  @Test
  void theMachineOfVersion030IsEqualInVersion0() throws Exception {
    try (ReleasedClasses classes =
            new ReleasedClasses(Releases.jar("--ledger", Releases.COMMIT_OF_0_3_0));
        RocksEngine engine = RocksEngine.builder().build()) {
      assertEqualRepliesAndCheckpoints(classes.newLedger(), engine);
    }
  }

  /** Both machines execute the same commands, and load the checkpoints of the other. */
  private void assertEqualRepliesAndCheckpoints(QueryMachine released, RocksEngine engine)
      throws Exception {
    Ledger ledger = new Ledger(engine.open(directory.resolve("new")), Release.NEWEST);
    int version = released.version();
    for (int instance = 1; instance <= 5000; instance++) {
      String command = command();
      assertEquals(
          execute(released, instance, version, command),
          execute(ledger, instance, version, command),
          command);
      byte[] question = name().getBytes(ISO_8859_1);
      assertArrayEquals(released.query(question), ledger.query(question), command);
      if (instance % 2000 == 1) {
        Path ofReleased = checkpoint(released);
        released.checkpoint().orElseThrow().restore(instance, checkpoint(ledger));
        ledger.checkpoint().orElseThrow().restore(instance, ofReleased);
      }
    }
  }

  /** Returns the effects and the reply. A group in version 0 has no feed, and drops the effects. */
  private static List<String> execute(
      QueryMachine machine, int instance, int version, String command) throws Exception {
    List<String> lines = new ArrayList<>();
    Effects effects =
        new RecordedEffects(version < Ledger.FEED_VERSION ? new ArrayList<>() : lines);
    ByteBuffer value = ByteBuffer.wrap(command.getBytes(ISO_8859_1));
    Object reply =
        machine.execute(
            new Execution(
                0,
                instance,
                1,
                value,
                Instant.EPOCH,
                version,
                false,
                effects,
                Optional.empty(),
                Optional.empty(),
                Validity.UNCHECKED,
                /* format= */ 9));
    lines.add(new String((byte[]) reply, ISO_8859_1));
    return lines;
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
