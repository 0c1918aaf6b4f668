package io.github.skywalker.examples.journey.server.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the bytes of clients are decoded, including invalid bytes. */
class RequestParserTest {

  private final RequestParser parser = new RequestParser();

  @Test
  void aCommandIsAnArrayOfStrings() {
    assertEquals(
        List.of("[SET, k, a b]", "[GET, ]"),
        requests("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na b\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n"));
  }

  @Test
  void aCommandMayArriveByteByByte() {
    List<String> all = new ArrayList<>();
    for (char next : "*2\r\n$3\r\nGET\r\n$3\r\nabc\r\n".toCharArray()) {
      all.addAll(requests(String.valueOf(next)));
    }
    assertEquals(List.of("[GET, abc]"), all);
  }

  @Test
  void aCommandMayBeAPlainLine() {
    assertEquals(List.of("[PING]", "[SET, k, a b]"), requests("PING\r\nSET k \"a b\"\r\n"));
  }

  @Test
  void aLineWithoutAnEndIsRefused() {
    assertEquals(List.of(), requests("x".repeat(Limits.INLINE_BYTES)));
    assertEquals(List.of("ERR Protocol error: too big inline request"), requests("x"));
  }

  @Test
  void anEmptyCommandIsIgnored() {
    assertEquals(List.of("[PING]"), requests("*0\r\n*-1\r\n\r\n*1\r\n$4\r\nPING\r\n"));
  }

  @Test
  void aCommandThatIsTooLongIsRefusedAndTheNextOneIsRead() {
    String value = "x".repeat(Limits.REQUEST_BYTES + 1);
    List<String> requests =
        requests("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n");
    assertEquals(1, requests.size());
    assertTrue(requests.get(0).contains("at most " + Limits.REQUEST_BYTES), requests.get(0));
    assertEquals(List.of("[PING]"), requests("*1\r\n$4\r\nPING\r\n"));
  }

  @Test
  void anAnnouncedLengthAllocatesNoMemory() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    requests("PING\r\n");
    long before = threads.getCurrentThreadAllocatedBytes();
    requests("*1000\r\n$1000000\r\n");
    assertTrue(threads.getCurrentThreadAllocatedBytes() - before < 500_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*2\r\n*1\r\n",
        "*1\r\n$-1\r\n",
        "SET k \"v\r\n",
        "*99999999\r\n",
        "*1\r\nPING\r\n",
        "*x\r\n",
        "*1\r\n$-7\r\n",
        "*1\r\n$99999999999\r\n",
        "*1\r\n$3\r\nabcdef\r\n",
        "GET \"a\"b\r\n",
        "POST / HTTP/1.1\r\n",
      })
  void anInvalidRequestEndsTheConnection(String wrong) {
    parser.add((wrong + "*1\r\n$4\r\nPING\r\n").getBytes(ISO_8859_1));
    Request.Refused refused = (Request.Refused) parser.next(true);
    assertTrue(refused.last());
    assertTrue(refused.error().startsWith("ERR Protocol error: "), refused.error());
    assertNull(parser.next(true));
  }

  /** A command within one read takes a shorter path through the parser. */
  @Test
  void theDivisionOfTheInputIntoReadsDoesNotChangeTheRequests() {
    Random random = new Random(1);
    int calls = 0;
    int refusals = 0;
    for (int i = 0; i < 3000; i++) {
      String input = damage(commands(random), random);
      List<String> expected = requestsInPieces(input, 1);
      assertEquals(expected, requestsInPieces(input, input.length()), input);
      assertEquals(expected, requestsInPieces(input, 2 + random.nextInt(40)), input);
      calls += Collections.frequency(expected, "[PING]");
      refusals += expected.stream().anyMatch(each -> each.startsWith("ERR")) ? 1 : 0;
    }
    assertTrue(
        calls > 500 && refusals > 500, calls + " complete inputs, " + refusals + " refused ones");
  }

  private static String commands(Random random) {
    StringBuilder all = new StringBuilder();
    for (int commands = 1 + random.nextInt(2); commands > 0; commands--) {
      int words = random.nextInt(random.nextInt(10) == 0 ? 20 : 4);
      all.append('*').append(words).append("\r\n");
      for (int i = 0; i < words; i++) {
        int length = random.nextInt(200) == 0 ? 9998 + random.nextInt(4) : random.nextInt(12);
        all.append('$').append(length).append("\r\n").append("x".repeat(length)).append("\r\n");
      }
    }
    return all + "*1\r\n$4\r\nPING\r\n";
  }

  /** Inserts, replaces or removes up to two characters. */
  private static String damage(String input, Random random) {
    String characters = "*$019-+ x\r\n";
    StringBuilder damaged = new StringBuilder(input);
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      int at = random.nextInt(damaged.length());
      int which = random.nextInt(characters.length());
      damaged.replace(
          at, at + random.nextInt(2), characters.substring(which, which + random.nextInt(2)));
    }
    return damaged.toString();
  }

  private static List<String> requestsInPieces(String bytes, int length) {
    RequestParser parser = new RequestParser();
    List<String> all = new ArrayList<>();
    for (String piece : Splitter.fixedLength(length).split(bytes)) {
      all.addAll(requests(parser, piece));
    }
    return all;
  }

  private List<String> requests(String bytes) {
    return requests(parser, bytes);
  }

  private static List<String> requests(RequestParser parser, String bytes) {
    parser.add(bytes.getBytes(ISO_8859_1));
    List<String> requests = new ArrayList<>();
    for (Request next = parser.next(true); next != null; next = parser.next(true)) {
      requests.add(show(next));
    }
    return requests;
  }

  private static String show(Request request) {
    if (request instanceof Request.Refused refused) {
      return refused.error();
    }
    Request.Call call = (Request.Call) request;
    List<String> words = new ArrayList<>();
    for (int i = 0; i < call.size(); i++) {
      words.add(call.text(i));
    }
    return words.toString();
  }
}
