package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a conversion, the loading of an old checkpoint, and large commands in a process with the
 * smallest heap of the manual. A write buffer of RocksDB has 8 MiB there.
 */
@Tag("real-time")
class LargeWritesTest {
  private static final int ELEMENT_BYTES = 2048;
  private static final int ELEMENTS_PER_MIB = (1 << 20) / ELEMENT_BYTES;

  @TempDir Path directory;

  private final Random random = new Random(1);

  @Test
  @Tag("extended")
  void theDataIsSeveralTimesTheWriteBuffers() throws Exception {
    run(6);
  }

  @Test
  @Tag("long")
  @Timeout(1800)
  void theDataIsLargerThanTheHeap() throws Exception {
    run(64);
  }

  /** Uses this amount of strings, of small hashes, and of each of four large collections. */
  private void run(int mebibytes) throws Exception {
    int elements = mebibytes * ELEMENTS_PER_MIB;
    long instance;
    String digest;
    try (Replica source = new Replica(directory.resolve("source"), Replica.LARGE_CACHE)) {
      source.usesFormat3 = false;
      for (int i = 0; i < elements; i++) {
        assertEquals("OK", source.call("set", "string" + i, element()));
        assertEquals("1", source.call("hset", "small" + i, "field", element()));
        assertEquals("1", source.call("hset", "hash", "field" + i, element()));
        assertEquals("" + (i + 1), source.call("rpush", "list", element()));
        assertEquals("1", source.call("sadd", "set", element()));
        assertEquals("1", source.call("zadd", "zset", "" + i, element()));
      }
      OldDatabase.write(source, directory.resolve("checkpoint"), directory.resolve("0"));
      instance = source.database.executedUpTo();
      digest = source.digest();
    }
    RocksEngine.delete(directory.resolve("source"));
    Path output = directory.resolve("output");
    Process process =
        Jvm.of(WithSmallHeap.class, directory, instance, digest, elements)
            .options("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
            .start(output);
    try {
      int status = process.waitFor();
      assertEquals(0, status, Files.readString(output));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private String element() {
    byte[] noise = new byte[ELEMENT_BYTES];
    random.nextBytes(noise);
    return Bytes.text(noise);
  }

  /** The process with the small heap. It fails if a result differs from its arguments. */
  record WithSmallHeap(Path directory, long instance, String digest, int elements) {

    public static void main(String[] words) throws IOException {
      WithSmallHeap steps =
          new WithSmallHeap(
              Path.of(words[0]), Long.parseLong(words[1]), words[2], Integer.parseInt(words[3]));
      steps.convert();
      try (Replica replica = steps.open("loaded")) {
        steps.loadCheckpoint(replica);
        steps.runLargeCommands(replica);
      }
    }

    private Replica open(String name) throws IOException {
      return new Replica(directory.resolve(name), MemoryBudget.CACHE_BYTES);
    }

    private void convert() throws IOException {
      new DatabaseDirectory(directory, 1).open(0).close();
      try (Replica converted = open("group-0")) {
        assertEquals(instance, converted.database.executedUpTo());
        assertEquals(digest, converted.digest());
      }
      RocksEngine.delete(directory.resolve("group-0"));
    }

    private void loadCheckpoint(Replica replica) throws IOException {
      Path files = directory.resolve("checkpoint");
      replica.database.checkpoint().orElseThrow().restore(instance, files);
      assertEquals(digest, replica.digest());
    }

    /** Each command writes more than the changes that stay in memory, and then starts a flush. */
    private void runLargeCommands(Replica replica) throws IOException {
      assertEquals("" + 2 * elements, replica.run("zunionstore union 2 set zset"));
      assertEquals("1", replica.run("copy union copy"));
      replica.database.flush();
      byte[] noise = new byte[15 << 20];
      new Random(2).nextBytes(noise);
      for (int i = 1; i <= 2; i++) {
        assertEquals("" + i * noise.length, replica.call("append", "long", Bytes.text(noise)));
      }
      assertEquals("1", replica.run("copy long longCopy"));
      Path checkpoints = Files.createDirectory(directory.resolve("checkpoints"));
      replica.transferTo(replica, checkpoints);
      replica.restart();
      assertEquals("" + 2 * elements, replica.run("zcount copy -inf +inf"));
      assertEquals(replica.run("bitcount long"), replica.run("bitcount longCopy"));
    }
  }
}
