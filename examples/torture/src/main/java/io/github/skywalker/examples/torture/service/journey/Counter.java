package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.service.Filler;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A key of the large data set: constant elements, and a number that one client increments. Because
 * no other client changes the number, each answer can be checked at once. Thread: any.
 */
final class Counter {

  /** The largest number of elements in one command. */
  private static final int BATCH = 1000;

  /** A string begins with the number. */
  private static final int NUMBER_BYTES = 4;

  private static final String PUSH_ONCE =
      "if redis.call('LLEN', KEYS[1]) == tonumber(ARGV[1]) then"
          + " redis.call('RPUSH', KEYS[1], unpack(ARGV, 2)) end";

  private static final String ADD_MEMBER =
      "redis.call('SADD', KEYS[1], 'n' .. redis.call('SCARD', KEYS[1]))"
          + " return redis.call('SCARD', KEYS[1])";

  private final DataType type;
  private final String key;
  private final int elements;
  private final int elementBytes;

  /** The highest number that the client has seen. */
  private long seen;

  /** The number of increments that were sent, and not refused. */
  private long sent;

  Counter(DataType type, String key, int elements, int elementBytes) {
    this.type = type;
    this.key = key;
    this.elements = elements;
    this.elementBytes = elementBytes;
  }

  String key() {
    return key;
  }

  long bytes() {
    return (long) elements * elementBytes;
  }

  private String element(int index) {
    return Filler.text(((long) key.hashCode() << 32) + index, elementBytes);
  }

  /** Returns the commands that create the key. They do no harm if they are repeated or delayed. */
  List<List<String>> create() {
    List<List<String>> commands = new ArrayList<>();
    for (int first = 0; first < elements; first += BATCH) {
      commands.add(create(first, Math.min(elements, first + BATCH)));
    }
    return commands;
  }

  private List<String> create(int first, int end) {
    List<String> words =
        new ArrayList<>(
            switch (type) {
              case STRING -> List.of("SETRANGE", key, offset(first));
              case HASH -> List.of("HSET", key);
              case LIST -> List.of("EVAL", PUSH_ONCE, "1", key, Integer.toString(first));
              case SET -> List.of("SADD", key);
              case ZSET -> List.of("ZADD", key);
            });
    if (type == DataType.STRING) {
      words.add(IntStream.range(first, end).mapToObj(this::element).collect(Collectors.joining()));
      return words;
    }
    for (int index = first; index < end; index++) {
      if (type == DataType.HASH || type == DataType.ZSET) {
        words.add(Integer.toString(index));
      }
      words.add(element(index));
    }
    return words;
  }

  private String offset(int index) {
    return Integer.toString(NUMBER_BYTES + index * elementBytes);
  }

  /** Returns the command that increments the number, and counts it as sent. */
  synchronized List<String> increment() {
    sent++;
    return switch (type) {
      case STRING -> List.of("BITFIELD", key, "INCRBY", "u32", "0", "1");
      case HASH -> List.of("HINCRBY", key, "count", "1");
      case LIST -> List.of("RPUSH", key, "one more");
      case SET -> List.of("EVAL", ADD_MEMBER, "1", key);
      case ZSET -> List.of("ZINCRBY", key, "1", "count");
    };
  }

  /** Records that an increment has had no effect. */
  synchronized void refused() {
    sent--;
  }

  /** Returns the command that reads the number. */
  List<String> read() {
    return switch (type) {
      case STRING -> List.of("BITFIELD_RO", key, "GET", "u32", "0");
      case HASH -> List.of("HGET", key, "count");
      case LIST -> List.of("LLEN", key);
      case SET -> List.of("SCARD", key);
      case ZSET -> List.of("ZSCORE", key, "count");
    };
  }

  private long number(Reply reply) {
    return switch (type) {
      case STRING -> reply.elements().get(0).number();
      case HASH, ZSET -> reply.type() == Reply.Type.NIL ? 0 : reply.number();
      case LIST, SET -> reply.number() - elements;
    };
  }

  synchronized long seen() {
    return seen;
  }

  /**
   * Checks and records the reply to {@link #increment} or {@link #read}. After an error it
   * continues from the wrong number, so that one lost write is reported once.
   *
   * @return a description of the error; empty if there is none
   */
  synchronized String observe(Reply reply, boolean isIncrement) {
    long number = number(reply);
    String error = checkAtLeast(reply, isIncrement ? seen + 1 : seen);
    sent = Math.max(sent, number);
    seen = number;
    return error;
  }

  /** Checks a number against a lower bound and the sent increments; see {@link #observe}. */
  synchronized String checkAtLeast(Reply reply, long least) {
    long number = number(reply);
    if (number < least) {
      return key + " counts " + number + " after " + least + " acknowledged increments";
    }
    return number > sent ? key + " counts " + number + " after only " + sent + " increments" : "";
  }

  /**
   * A read of one constant element.
   *
   * @param command the read
   * @param expected the text of its reply
   */
  record Probe(List<String> command, String expected) {}

  Probe probe(Random random) {
    int index = random.nextInt(elements);
    String position = Integer.toString(index);
    String element = element(index);
    return switch (type) {
      case STRING -> {
        String last = Integer.toString(NUMBER_BYTES + (index + 1) * elementBytes - 1);
        yield new Probe(List.of("GETRANGE", key, offset(index), last), element);
      }
      case HASH -> new Probe(List.of("HGET", key, position), element);
      case LIST -> new Probe(List.of("LINDEX", key, position), element);
      case SET -> new Probe(List.of("SISMEMBER", key, element), "1");
      case ZSET -> new Probe(List.of("ZSCORE", key, element), position);
    };
  }
}
