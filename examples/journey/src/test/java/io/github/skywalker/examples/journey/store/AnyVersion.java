package io.github.skywalker.examples.journey.store;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Validity;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** A database of this build, or of the jar of a release. */
public interface AnyVersion extends AutoCloseable {

  /** Executes a value. Returns the replies, if it has any, and the steps that it has counted. */
  String execute(byte[] value, long time, int version) throws Exception;

  /** Executes a value in version 0 of the machine. */
  default String execute(byte[] value, long time) throws Exception {
    return execute(value, time, 0);
  }

  /** Returns the newest version of the machine. */
  int version();

  String digest() throws IOException;

  void writeCheckpoint(Path directory) throws IOException;

  void restore(long instance, Path directory) throws IOException;

  long executedUpTo();

  @Override
  void close() throws IOException;

  /** Returns a loader for the classes of a jar, and for a second copy of {@link Adapter}. */
  static URLClassLoader loaderOf(String jar) throws IOException {
    URL tests = AnyVersion.class.getProtectionDomain().getCodeSource().getLocation();
    return new URLClassLoader(
        new URL[] {Path.of(jar).toUri().toURL(), tests}, ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.equals(AnyVersion.class.getName()) ? AnyVersion.class : super.findClass(name);
      }
    };
  }

  /** Opens a database of the last release. */
  static AnyVersion released(ClassLoader loader, Path directory, int group, int groups)
      throws ReflectiveOperationException {
    Method open =
        loader
            .loadClass(Database.class.getName())
            .getDeclaredMethod("open", Path.class, int.class, int.class);
    open.setAccessible(true);
    Object database = open.invoke(null, directory, group, groups);
    return (AnyVersion)
        loader
            .loadClass(Adapter.class.getName())
            .getConstructor(Object.class)
            .newInstance(database);
  }

  /** Uses only members that all versions have. */
  final class Adapter implements AnyVersion {
    private final Database database;

    public Adapter(Object database) {
      this.database = (Database) database;
    }

    @Override
    public String execute(byte[] value, long time, int version) throws Exception {
      long before = work();
      Object[] components = {
        0,
        executedUpTo() + 1,
        1,
        ByteBuffer.wrap(value),
        Instant.ofEpochMilli(time),
        version,
        false,
        Effects.NONE,
        Optional.empty(),
        Optional.empty(),
        Validity.UNCHECKED,
        8 // The format, which the last release lacks.
      };
      Class<?>[] types =
          Arrays.stream(Execution.class.getRecordComponents())
              .map(RecordComponent::getType)
              .toArray(Class<?>[]::new);
      Object output =
          database.execute(
              Execution.class
                  .getConstructor(types)
                  .newInstance(Arrays.copyOf(components, types.length)));
      return output instanceof Replies ? output + " in " + (work() - before) + " steps" : "";
    }

    @Override
    public int version() {
      return database.version();
    }

    private long work() throws ReflectiveOperationException {
      Field keys = Database.class.getDeclaredField("keys");
      keys.setAccessible(true);
      return ((Keyspace) keys.get(database)).work();
    }

    @Override
    public String digest() throws IOException {
      try (StateDigest digest = database.stateDigest().orElseThrow()) {
        return HexFormat.of().formatHex(digest.compute());
      }
    }

    @Override
    public void writeCheckpoint(Path directory) throws IOException {
      try (Checkpoint.Snapshot snapshot = database.checkpoint().orElseThrow().capture()) {
        snapshot.writeTo(directory);
      }
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      database.checkpoint().orElseThrow().restore(instance, directory);
    }

    @Override
    public long executedUpTo() {
      return database.executedUpTo();
    }

    @Override
    public void close() throws IOException {
      database.close();
    }
  }
}
