package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.rdb.Payloads;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs every data command on a server that has the smallest heap of the manual, and ten times as
 * much data. The server exits if it runs out of memory.
 */
@Tag("real-time")
class SmallHeapTest {
  private static final String BIG = "b".repeat(DataLimits.VALUE_BYTES);
  private static final int ELEMENTS = 75_000;
  private static final int ELEMENT_BYTES = 4000;
  private static final int HASHES = 3500;
  private static final int STRINGS = 150_000;
  private static final Pattern REPETITION = Pattern.compile("(.+)\\*(\\d+)");
  private static final Pattern ELEMENT = Pattern.compile("@(\\d+)");
  private static final String LIMIT = "-ERR .*(limit|at most|allocat)";

  @TempDir Path directory;

  private final int port = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
  private final List<String> failures = new ArrayList<>();
  private String payload = "";

  private static List<String> commandLines() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/small-heap-commands.txt")).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  @Test
  void theListHasEveryCommand() throws IOException {
    Set<String> untested = new TreeSet<>();
    DataCommands.all().forEach(command -> untested.add(command.name()));
    commandLines().forEach(line -> untested.remove(line.split(" ", 2)[0]));
    assertEquals(Set.of(), untested);
  }

  @Test
  @Tag("long")
  @Timeout(2700)
  void everyCommandRuns() throws Exception {
    try (ProgramRun server = start(1)) {
      try (RawClient client = connect(server)) {
        fill(client);
        changeAllHashesInOneTransaction(client);
        server.process().destroyForcibly().waitFor();
      } catch (IOException ended) {
        throw new AssertionError(server.output(), ended);
      }
    }
    try (ProgramRun server = start(1);
        RawClient client = connect(server)) {
      assertEquals("$1 1", client.call("HGET h" + (HASHES - 1) + " n"));
      for (String line : commandLines()) {
        run(server, client, line);
      }
    }
    assertEquals("", String.join("\n", failures));
  }

  /** A replay holds the last value of each group, so only the default groups are restarted. */
  @ParameterizedTest
  @Tag("extended")
  @CsvSource({"3, 3", "24, 1"})
  void groupsWithLongValuesShareTheHeap(int groups, int starts) throws Exception {
    Map<Integer, String> keys = new TreeMap<>();
    for (int i = 0; keys.size() < groups; i++) {
      keys.put(Distribution.SLOTS.groupOf(Bytes.of("k" + i), groups), "k" + i);
    }
    for (int round = 1; round <= starts; round++) {
      try (ProgramRun server = start(groups);
          RawClient client = connect(server)) {
        for (String key : keys.values()) {
          run(server, client, "rpush " + key + " @big -> :" + round);
          run(server, client, "lindex " + key + " 0 -> \\$");
        }
        readAtOnce(server, keys.values());
        server.process().destroyForcibly().waitFor();
      }
    }
    assertEquals(List.of(), failures);
  }

  /**
   * Runs a command with a short reply that reads a long element, in all groups at the same time.
   */
  private void readAtOnce(ProgramRun server, Collection<String> keys) throws Exception {
    try (Closer closer = Closer.create()) {
      List<RawClient> readers = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        RawClient reader = connect(server);
        closer.register(reader::close);
        readers.add(reader);
      }
      Iterator<String> key = keys.iterator();
      for (RawClient reader : readers) {
        reader.sendWords("SORT_RO", key.next(), "ALPHA", "LIMIT", "0", "0");
      }
      for (RawClient reader : readers) {
        reader.expect("*0\r\n");
      }
    }
  }

  private ProgramRun start(int groups) throws IOException {
    return ProgramRun.start(
        directory,
        Map.of("JAVA_TOOL_OPTIONS", "-XX:+ExitOnOutOfMemoryError -XX:+UseG1GC"),
        Main.class,
        "server --id 1 --data data --members 1=127.0.0.1:" + port + " --groups " + groups);
  }

  private RawClient connect(ProgramRun server) throws Exception {
    server.awaitOutput("listens for clients");
    RawClient client =
        new RawClient(
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), port + Addresses.CLIENT_PORT_OFFSET),
            Duration.ofMinutes(3));
    Conditions.await("the first write", () -> client.call("DEL none").equals(":0"));
    return client;
  }

  /** Stores more than 3 GB. */
  private static void fill(RawClient client) throws IOException {
    client.repeat(ELEMENTS, 100, i -> List.of("HSET", "hash", element(i), "1"));
    client.repeat(ELEMENTS, 100, i -> List.of("RPUSH", "list", element(i)));
    client.repeat(ELEMENTS, 100, i -> List.of("SADD", "set", element(i)));
    client.repeat(ELEMENTS, 100, i -> List.of("ZADD", "zset", "0", element(i)));
    client.repeat(STRINGS, 100, i -> List.of("SET", "k" + i, element(i)));
    client.repeat(25 * HASHES, 100, i -> List.of("HSET", "h" + i / 25, "f" + i, element(i)));
    String piece = "x".repeat(100_000);
    client.repeat(5000, 100, i -> List.of("APPEND", "bits", piece));
    assertEquals(":0", client.call("SETBIT bits 4294967295 1"));
    fillStreams(client);
  }

  /** Stores a stream with long entries, and one with four million pending entries. */
  private static void fillStreams(RawClient client) throws IOException {
    client.repeat(ELEMENTS, 100, i -> List.of("XADD", "stream", "" + (i + 1), "f", element(i)));
    client.repeat(1_000_000, 1000, i -> List.of("XADD", "events", "" + (i + 1), "f", "v"));
    client.repeat(4, 1, i -> List.of("XGROUP", "CREATE", "events", "g" + i, "0"));
    client.repeat(
        400,
        1,
        i ->
            List.of(
                "XREADGROUP",
                "GROUP",
                "g" + i % 4,
                "c",
                "COUNT",
                "10000",
                "STREAMS",
                "events",
                ">"));
    client.repeat(250_000, 1000, i -> List.of("XADD", "backlog", "" + (i + 1), "f", "v"));
    assertEquals("+OK", client.call("XGROUP CREATE backlog g 0"));
    client.repeat(3, 1, i -> List.of("XREADGROUP", "GROUP", "g", "c", "STREAMS", "backlog", ">"));
  }

  private static String element(int number) {
    return Strings.padStart("" + number, 6, '0') + "e".repeat(ELEMENT_BYTES - 6);
  }

  private static void changeAllHashesInOneTransaction(RawClient client) throws IOException {
    assertEquals("+OK", client.call("MULTI"));
    client.repeat(HASHES, 100, i -> List.of("HINCRBY", "h" + i, "n", "1"));
    assertEquals("*" + HASHES + " :1".repeat(HASHES), client.call("EXEC"));
  }

  private void run(ProgramRun server, RawClient client, String line) throws IOException {
    String[] parts = line.split(" -> ", 2);
    String reply;
    long start = System.nanoTime();
    try {
      client.sendWords(
          Splitter.on(' ').splitToStream(parts[0]).flatMap(this::expand).toArray(String[]::new));
      reply = client.read();
    } catch (IOException ended) {
      throw new AssertionError(line + "\n" + failures + "\n" + server.output(), ended);
    }
    System.out.println(Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms: " + line);
    if (line.startsWith("dump ")) {
      payload = reply.substring(reply.indexOf(' ') + 1);
    }
    if (!Pattern.compile(parts[1].replace("limit", LIMIT)).matcher(reply).lookingAt()) {
      failures.add(line + ", but got " + reply.substring(0, Math.min(reply.length(), 200)));
    }
  }

  private Stream<String> expand(String word) {
    if (word.equals("@dump")) {
      return Stream.of(payload);
    } else if (word.equals("@packed")) {
      String string = Payloads.compressed("", "a", 1_900_000, "");
      return Stream.of(Payloads.withChecksum("\0" + string + Payloads.bytes("0a00")));
    }
    Matcher repetition = REPETITION.matcher(word);
    if (repetition.matches()) {
      return IntStream.range(0, Integer.parseInt(repetition.group(2)))
          .boxed()
          .flatMap(i -> Splitter.on(',').splitToStream(repetition.group(1).replace("#", "" + i)));
    }
    return Stream.of(
        word.equals("@big")
            ? BIG
            : ELEMENT.matcher(word).replaceAll(found -> element(Integer.parseInt(found.group(1)))));
  }
}
