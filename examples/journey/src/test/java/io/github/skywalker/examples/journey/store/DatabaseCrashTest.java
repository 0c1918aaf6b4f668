package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a database holds what it reports after a crash. A copy of the files of an open
 * database is what remains after the process is killed.
 */
class DatabaseCrashTest {
  private static final int INSTANCES = 300;
  private static final int TRIALS = 40;

  @TempDir Path directory;

  @Test
  void aKilledProcessContinuesFromItsLastFlush() throws IOException {
    try (Replica live = new Replica(directory.resolve("live"), Replica.LARGE_CACHE)) {
      live.run("rpush list a b");
      String written = live.digest();
      live.restart();
      live.run("lpop list");
      live.read(false, "keys", "*");
      try (Replica killed = new Replica(copyOfLive("killed"), Replica.LARGE_CACHE)) {
        assertEquals(1, killed.database.executedUpTo());
        assertEquals(written, killed.digest());
        assertEquals("a", killed.run("lpop list"));
        assertEquals(live.digest(), killed.digest());
      }
    }
  }

  @Test
  void aDamagedFileLeadsToAnEarlierStateOrARebuildButNeverToAWrongState() throws IOException {
    Map<Long, String> digests = new HashMap<>();
    try (Replica live = new Replica(directory.resolve("live"), Replica.LARGE_CACHE)) {
      CommandGenerator generator = new CommandGenerator(1);
      for (int i = 0; i <= INSTANCES; i++) {
        digests.put(live.database.executedUpTo(), live.digest());
        live.raw(generator.next());
        if (i % 120 == 119) {
          live.restart();
        }
      }
      digests.put(live.database.executedUpTo(), live.digest());
    }
    Random random = new Random(1);
    int rebuilt = 0;
    for (int trial = 0; trial < TRIALS; trial++) {
      Path copy = copyOfLive("copy-" + trial);
      damage(copy, random);
      try (Replica damaged = openAndRead(copy)) {
        rebuilt += damaged.database.executedUpTo() == 0 ? 1 : 0;
        assertEquals(digests.get(damaged.database.executedUpTo()), damaged.digest());
      }
    }
    assertTrue(rebuilt > 0, "no damage had an effect");
  }

  @Test
  void aDamagedFileDoesNotGetIntoACheckpoint() throws IOException {
    byte[] noise = new byte[200_000];
    new Random(1).nextBytes(noise);
    try (Replica live = new Replica(directory.resolve("live"), Replica.LARGE_CACHE)) {
      live.call("hset", "h", "a", "a".repeat(10_000), "b", Bytes.text(noise), "c", "c");
      live.restart();
      Path table = files(directory.resolve("live"), ".*\\.sst").get(0);
      try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
        file.seek(file.length() / 2);
        file.write(new byte[8]);
      }
      IOException refused = assertThrows(IOException.class, () -> live.transferTo(live, directory));
      assertTrue(refused.getMessage().contains("will be rebuilt"), refused::getMessage);
      live.restart();
      assertEquals(0, live.database.executedUpTo());
    }
  }

  /** Opens a database, and starts it again if reading all of it finds damage. */
  private static Replica openAndRead(Path copy) throws IOException {
    Replica replica = null;
    try {
      replica = new Replica(copy, Replica.LARGE_CACHE);
      replica.digest();
      return replica;
    } catch (IOException found) {
      assertTrue(found.getMessage().contains("will be rebuilt"), found::getMessage);
      if (replica != null) {
        replica.close();
      }
      return new Replica(copy, Replica.LARGE_CACHE);
    }
  }

  private Path copyOfLive(String name) throws IOException {
    Path copy = Files.createDirectory(directory.resolve(name));
    TestFiles.copy(directory.resolve("live"), copy);
    return copy;
  }

  private static List<Path> files(Path database, String pattern) throws IOException {
    return MoreFiles.listFiles(database).stream()
        .filter(file -> file.getFileName().toString().matches(pattern))
        .sorted()
        .toList();
  }

  /** Flips a bit in a file, cuts it, or deletes it. */
  private static void damage(Path database, Random random) throws IOException {
    List<Path> files = files(database, ".*\\.sst|MANIFEST.*|CURRENT");
    Path file = files.get(random.nextInt(files.size()));
    byte[] content = Files.readAllBytes(file);
    int at = random.nextInt(content.length);
    content[at] ^= (byte) (1 << random.nextInt(8));
    switch (random.nextInt(4)) {
      case 0 -> Files.delete(file);
      case 1 -> Files.write(file, Arrays.copyOf(content, at));
      default -> Files.write(file, content);
    }
  }
}
