package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.journey.client.RedisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Keys of all types, with the sizes and numbers at which Redis changes its encodings. The files in
 * {@code src/test/resources/rdb} were saved by their servers after {@link #main}.
 */
public final class Sample {

  /** The options with which a redis-server of the tests chooses its encodings as usual. */
  public static final String DEFAULT_ENCODINGS =
      "--zset-max-listpack-entries 128 --hash-max-listpack-entries 512 --stream-node-max-entries"
          + " 100";

  private static final String NUMBERS =
      "0 12 13 127 128 -1 -129 4095 -4096 4096 32767 -32769 8388607 -8388609 2147483647"
          + " -2147483649 9223372036854775807 -9223372036854775808";

  private Sample() {}

  /** Fills the server on the given port of this machine. */
  public static void main(String[] arguments) throws IOException {
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
    try (RedisClient client = RedisClient.connect(address, 5000)) {
      fill(Contents.of(client));
    }
  }

  /** Writes the keys, with commands that Redis 5 has. */
  public static void fill(Contents.Caller server) throws IOException {
    for (String line : commands()) {
      List<String> answer = server.call(line.split(" ", -1));
      assertFalse(answer.toString().matches("(?s)\\[-[A-Z].*"), line + answer);
    }
  }

  private static List<String> commands() {
    List<String> lines = new ArrayList<>();
    for (String number : NUMBERS.split(" ", 0)) {
      lines.add("set n" + number + " " + number);
      lines.add("hset small-hash " + number + " " + number);
      lines.add("zadd small-zset " + number + " " + number);
    }
    lines.addAll(
        List.of(
            "set empty ",
            "set \377\0\r\n \0\1\376",
            "set " + "k".repeat(300) + " " + numbered("a#b", 3000).replace(" ", ""),
            "set expiring 1",
            "pexpireat expiring 4102444800123",
            "setbit bits 80000 1",
            "pfadd counter a b c",
            "geoadd places 13.36 38.11 Palermo",
            "rpush small-list " + NUMBERS + "  a 007 -0",
            "rpush list " + numbered("element#", 1500),
            "expireat list 4102444800",
            "sadd set16 1 -5",
            "sadd set32 1 -70000",
            "sadd set64 " + NUMBERS,
            "sadd small-set a  1",
            "sadd set " + numbered("m#", 200),
            "hset hash " + numbered("f# v#", 600),
            "zadd small-zset inf a -inf b 0.1 c 1e-300 d",
            "zadd zset inf a -inf b " + numbered("#.25 m#", 200)));
    // An element with 5 bytes more is at the end of a length in a listpack.
    for (int length : new int[] {63, 64, 125, 126, 253, 4095, 4096, 16377, 16378, 16379, 16384}) {
      lines.add("rpush lengths " + "x".repeat(length) + " y");
      lines.add("xadd long-entries " + length + "-0 f " + "x".repeat(length));
    }
    for (int i = 1; i <= 250; i++) {
      lines.add("xadd stream " + i * 1000 + "-" + i % 7 + " a " + i + (i % 5 == 0 ? " b c" : ""));
    }
    lines.addAll(
        List.of(
            "xadd stream 18446744073709551615-5 other fields",
            "xgroup create stream second 0",
            "xgroup create stream first 0",
            "xgroup create stream idle $",
            "xreadgroup group first bob count 3 streams stream >",
            "xreadgroup group first ann count 2 streams stream >",
            "xreadgroup group second ann count 1 streams stream >",
            "xclaim stream first bob 0 1000-1 3000-3 5000-5 time 1700000000000 retrycount 4",
            "xclaim stream first ann 0 2000-2 4000-4 time 1700000000001 retrycount 1",
            "xclaim stream second ann 0 1000-1 time 1700000000002 retrycount 70000",
            "xdel stream 2000-2 101000-3",
            "xadd emptied 5-5 a b",
            "xdel emptied 5-5",
            "xgroup create unused readers $ mkstream"));
    return lines;
  }

  /** Repeats words, with the number of the repetition in place of #. */
  public static String numbered(String words, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> words.replace("#", "" + i))
        .collect(Collectors.joining(" "));
  }
}
