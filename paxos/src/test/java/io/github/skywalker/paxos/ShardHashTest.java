package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hash of keys and the names of shards. Stored data depends on both. */
final class ShardHashTest {

  private static int referenceHash(byte[] key) {
    return Hashing.murmur3_32_fixed().hashBytes(key).asInt();
  }

  @Test
  void theHashIsMurmur3ForAllLengthsAndCounts() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      byte[] key = new byte[i % 40];
      random.nextBytes(key);
      int count = 1 + i % Shard.MAX_COUNT;
      assertEquals(Integer.toUnsignedLong(referenceHash(key)) % count, Shard.indexOf(key, count));
    }
  }

  @Test
  void theVectorsOfTheManualHoldForTextAndBytes() throws IOException {
    List<MatchResult> rows =
        Pattern.compile("\\| `\"(.*)\"` \\| `([0-9a-f]{8})` \\| (\\d+) \\| (\\d+) \\|")
            .matcher(Files.readString(Path.of("../api/docs/shards.md")))
            .results()
            .toList();
    assertEquals(6, rows.size());
    for (MatchResult row : rows) {
      String key = row.group(1);
      byte[] bytes = key.getBytes(UTF_8);
      assertEquals(Integer.parseUnsignedInt(row.group(2), 16), referenceHash(bytes), key);
      assertEquals("a/shard-" + row.group(3) + "-of-64", Shard.of("a", 64, key).group());
      assertEquals("a/shard-" + row.group(4) + "-of-1000", Shard.of("a", 1000, bytes).group());
    }
  }

  @Test
  void theLongestNameOfAShardIsAValidNameOfAGroup() {
    Shard last = new Shard("x".repeat(180), Shard.MAX_COUNT - 1, Shard.MAX_COUNT);

    assertEquals(Optional.of(last), Shard.ofGroup(Catalog.checkName("it", last.group())));
    assertThrows(IllegalArgumentException.class, () -> Shard.checkName("x".repeat(181)));
    assertThrows(IllegalArgumentException.class, () -> Shard.checkName("a/shard-0-of-1"));
    assertThrows(IllegalArgumentException.class, () -> Shard.of("a", 0, "key"));
    assertThrows(IllegalArgumentException.class, () -> Shard.of("a", 1025, "key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "/shard-0-of-1",
        "a/shard-1-of-1",
        "a/shard-01-of-4",
        "a/shard-0-of-1025",
        "a/shard-0-of-4/b",
        "a/shard-0-of-2/shard-0-of-2"
      })
  void similarNamesAreThoseOfSingleGroups(String name) {
    assertEquals(Optional.empty(), Shard.ofGroup(name));
  }
}
