package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.libraries.Contents;
import io.github.skywalker.examples.journey.rdb.Payloads;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests DUMP and RESTORE on a database, with payloads that Redis 7.0 does not write. */
class DumpRestoreTest {

  @TempDir Path directory;

  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("0"), Replica.LARGE_CACHE);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  static Contents.Caller caller(Replica replica) {
    return words -> flatten(Resp.parse(replica.raw(words)));
  }

  static List<String> flatten(Resp reply) {
    if (reply.head().startsWith("*") && !reply.head().startsWith("*-")) {
      return reply.elements().stream().flatMap(element -> flatten(element).stream()).toList();
    }
    return List.of((reply.head().startsWith("-") ? "-" : "") + reply);
  }

  @Test
  void theEncodingsOfOlderVersionsAreRestored() throws IOException {
    for (var encoding : Payloads.OLD_ENCODINGS.entrySet()) {
      String payload = Payloads.of(encoding.getKey());
      assertEquals("OK", replica.call("restore", "k", "0", payload, "replace"), encoding.getKey());
      assertEquals(encoding.getValue(), Contents.value(caller(replica), "k"));
    }
  }

  @Test
  void aRefusedPayloadLeavesTheOldValue() throws IOException {
    replica.run("set k old");
    Map<String, String> errors =
        Map.of(
            "00 81 7fffffffffffffff", "Bad data format: the data ends too early",
            "01 80 7fffffff 01'a", "Bad data format: the data ends too early",
            "00 c3 02 80 7fffffff 00'a", "Bad data format: a compressed string is invalid",
            "00 c3 02 03 2005", "Bad data format: a compressed string is invalid",
            "02 02 01'a 01'a", "Bad data format: a collection has a member twice",
            "04 00", "Bad data format: the collection is empty",
            "05 01 01'a 000000000000f87f", "Bad data format: a score is not a number",
            "64 00", "Bad data format: the type 100 is unknown to this version of journey",
            "07 81 45e25238df912c03 00",
                "journey cannot store a value of the module type ReJSON-RL",
            "18 0000000000000000 01 05 01'f 01'v",
                "journey cannot store a hash with fields that expire");
    errors.forEach((value, error) ->
        assertEquals(
            "ERR " + error, replica.call("restore", "k", "0", Payloads.of(value), "replace")));
    assertEquals("old", replica.run("get k"));
  }

  @Test
  void aPayloadOfAnUnknownVersionIsRefused() {
    for (String version : List.of("0b00", "0c00", "5000")) {
      String payload = Payloads.withChecksum(Payloads.bytes("00 01'a " + version));
      assertEquals("OK", replica.call("restore", version, "0", payload));
    }
    assertEquals(
        "ERR DUMP payload version or checksum are wrong",
        replica.call("restore", "k", "0", Payloads.withChecksum(Payloads.bytes("00 01'a 3000"))));
  }

  @Test
  void aRelativeTimeCountsFromTheTimeOfTheGroup() {
    replica.call("restore", "k", "500", Payloads.of("00 01'a"));
    assertEquals("" + (replica.time + 500), replica.run("pexpiretime k"));
  }

  @Test
  void aScriptInFormat2KnowsNeitherCommand() {
    replica.usesFormat3 = false;
    for (String call : List.of("'dump', 'k'", "'restore', 'k', 0, 'x'")) {
      String reply = replica.call("eval", "return redis.call(" + call + ")", "0");
      assertTrue(reply.contains("Unknown Redis command"), reply);
    }
  }

  private String restore(String value) {
    return replica.call("restore", "k", "0", Payloads.withChecksum(value + Payloads.bytes("0a00")));
  }

  @Test
  @Tag("extended")
  void aPayloadExpandsOnlyToALimit() {
    String string = restore("\0" + Payloads.compressed("", "a", 3_000_000, ""));
    assertTrue(string.startsWith("ERR the expanded payload has 792000001 bytes"), string);
    String element = restore("\1\1" + Payloads.compressed("", "a", 100_000, ""));
    assertTrue(element.startsWith("ERR journey cannot store an element of 26400001"), element);
    assertEquals("0", replica.run("dbsize"));
  }

  @Test
  @Tag("extended")
  void aPayloadHasALimitedNumberOfElements() {
    int runs = 70_000;
    byte[] size = Ints.toByteArray(Integer.reverseBytes(9 + 264 * runs));
    String listpack = Payloads.compressed(Bytes.text(size) + "\377\377", "\7\1", runs, "\377");
    String reply = restore(Payloads.bytes("12 01 02") + listpack);
    assertTrue(reply.startsWith("ERR one command can process at most 1000000 elements"), reply);
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({"0, 1, 1000000 elements", "1, 1, 1000000 elements", "1, 50, 5000000 fields"})
  void theEntriesOfAStreamCountEvenIfTheyAreDeleted(int isDeleted, int fields, String limit) {
    int entries = fields == 1 ? 1_000_001 : 100_001;
    ByteArrayOutputStream node = new ByteArrayOutputStream();
    IntConsumer number = value -> node.writeBytes(new byte[] {(byte) value, 1});
    IntStream.of(0, 0, fields).forEach(number);
    IntStream.range(0, fields).forEach(number);
    number.accept(0);
    for (int i = 1; i <= entries; i++) {
      number.accept(2 + isDeleted); // The entry has the fields of its node.
      node.writeBytes(new byte[] {(byte) 0xf2, (byte) i, (byte) (i >> 8), (byte) (i >> 16), 4});
      IntStream.rangeClosed(0, fields).forEach(_ -> number.accept(0));
      number.accept(fields + 3);
    }
    int length = node.size() + 7;
    String reply =
        restore(
            Payloads.bytes("13 01 10 " + "00".repeat(16) + " 80")
                + Bytes.text(Ints.toByteArray(length))
                + Bytes.text(Ints.toByteArray(Integer.reverseBytes(length)))
                + "\377\377"
                + Bytes.text(node.toByteArray())
                + "\377");
    assertTrue(reply.startsWith("ERR one command can process at most " + limit), reply);
  }

  @Test
  void theExpansionCountsForTheStepsOfAScript() {
    String value = "\0" + Payloads.compressed("", "a", 1_500_000, "") + Payloads.bytes("0a00");
    // The first run is too short for the stated length, so each call fails at once.
    String payload = Payloads.withChecksum(value.replace("\0a\340\377\0", "\0a\340\377\7"));
    String script = "for i = 1, 9 do redis.pcall('restore', 'k', 0, ARGV[1]) end return 1";
    String reply = replica.call("eval", script, "0", payload);
    assertTrue(reply.contains("steps"), reply);
  }

  /** The seeds are the values that Redis wrote, and the values of DUMP. */
  @Test
  @Tag("extended")
  void replicasAgreeOnDamagedPayloads() throws IOException {
    List<String> seeds = new ArrayList<>();
    for (String saved : Payloads.inSavedFiles()) {
      assertEquals("OK", replica.call("restore", "k", "0", saved, "replace"));
      seeds.addAll(List.of(saved, replica.call("dump", "k")));
    }
    seeds.removeIf(seed -> seed.length() < 40);
    Payloads.OLD_ENCODINGS.keySet().forEach(value -> seeds.add(Payloads.of(value)));
    Random random = new Random(Long.getLong("seed", 1));
    int accepted = 0;
    int count = Integer.getInteger("payloads", 500);
    try (Replica first = new Replica(directory.resolve("1"), Replica.LARGE_CACHE);
        Replica second = new Replica(directory.resolve("2"), 50 * Replica.TINY_CACHE)) {
      for (int i = 0; i < count; i++) {
        String payload = Payloads.mutate(seeds.get(random.nextInt(seeds.size())), random);
        String reply = first.call("restore", "k", "0", payload, "replace");
        assertEquals(reply, second.call("restore", "k", "0", payload, "replace"));
        if (reply.equals("OK")) {
          accepted++;
          String dumped = first.call("dump", "k");
          assertEquals(dumped, second.call("dump", "k"));
          assertEquals("OK", replica.call("restore", "k", "0", dumped, "replace"));
          String value = Contents.value(caller(first), "k");
          assertEquals(value, Contents.value(caller(second), "k"));
          assertEquals(value, Contents.value(caller(replica), "k"));
        }
      }
      assertEquals(first.digest(), second.digest());
    }
    assertTrue(accepted > count / 20 && accepted < count / 2, accepted + " were accepted");
  }
}
