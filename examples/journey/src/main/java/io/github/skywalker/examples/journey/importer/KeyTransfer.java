package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.rdb.PayloadWriter;
import io.github.skywalker.examples.journey.rdb.RdbFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes one key of a file to the cluster, or compares the two. Both can be repeated from the
 * beginning after a failure.
 *
 * <p>A small value is written with one RESTORE, and DUMP must return the same bytes. A large one is
 * written and compared in parts.
 */
final class KeyTransfer {

  /** The longest payload of a small value. */
  static final int SMALL_BYTES = 256 << 10;

  /** Ends the reading of a value that is not small. */
  private static final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLarge() {
      super(null, null, false, false);
    }
  }

  final RdbFile.Key key;
  private final Target target;
  private final int database;
  private boolean isEmpty;
  private @Nullable String difference;

  /** Creates the transfer of a key to a database of the cluster. */
  KeyTransfer(RdbFile.Key key, Target target, int database) {
    this.key = key;
    this.target = target;
    this.database = database;
  }

  /** Returns whether the key does not exist any more: it has expired, or has no elements. */
  boolean isGone() {
    return isEmpty || (key.expiry() != Keyspace.NEVER && key.expiry() <= target.now());
  }

  /** Returns the first difference that the answers have shown; null if there is none. */
  @Nullable String difference() {
    return difference;
  }

  /** Adds the commands that write the key to the batch. The file must be at the key's value. */
  void write(RdbFile file) throws IOException {
    byte[] payload = smallPayload(file);
    if (payload == null) {
      new LargeValueWriter(this).write(file);
      if (key.expiry() != Keyspace.NEVER) {
        send(command("PEXPIREAT", key.expiry()));
      }
    } else if (!isEmpty) {
      send(command("RESTORE", key.expiry(), payload, "REPLACE", "ABSTTL"));
    }
  }

  /** Like {@link #write}, for the commands that compare the key. */
  void compare(RdbFile file) throws IOException {
    long expiry = key.expiry() == Keyspace.NEVER ? -1 : key.expiry();
    add(
        command("PEXPIRETIME"),
        0,
        answer -> {
          differsUnless(!Words.match(answer, Words.of(-2)), "it is missing");
          differsUnless(Words.match(answer, Words.of(expiry)), "its expiry time differs");
        });
    byte[] payload = smallPayload(file);
    if (payload == null) {
      new LargeValueComparison(this).compare(file);
    } else {
      expect(command("DUMP"), Words.of((Object) payload));
    }
  }

  /** Reads the value. Returns null if it is large. */
  private byte @Nullable [] smallPayload(RdbFile file) throws IOException {
    PayloadWriter payload =
        new PayloadWriter(bytes -> {
          if (bytes > SMALL_BYTES) {
            throw new TooLarge();
          }
        });
    try {
      file.read(key, payload);
    } catch (TooLarge large) {
      return null;
    }
    isEmpty = payload.isEmpty();
    return payload.toArray();
  }

  /** Returns a command whose first argument is the key. More words can be added. */
  List<byte[]> command(String name, Object... arguments) {
    List<byte[]> words = Words.of(name, key.name());
    words.addAll(Words.of(arguments));
    return words;
  }

  /** Adds a command that must succeed. */
  void send(List<byte[]> words) throws IOException {
    add(
        words,
        0,
        answer -> {
          if (answer instanceof Answer.Failure failure) {
            throw new IOException(
                "The cluster refuses the key " + Words.show(key) + ": " + failure.text());
          }
        });
  }

  /** Adds a command whose answer must consist of these words. */
  void expect(List<byte[]> words, List<byte[]> expected) throws IOException {
    long bytes = expected.stream().mapToLong(word -> word.length).sum();
    expect(words, bytes, answer -> Words.match(answer, expected));
  }

  /** Adds a command whose answer of about this length must match a condition. */
  void expect(List<byte[]> words, long bytes, Predicate<Answer> condition) throws IOException {
    add(words, bytes, answer -> differsUnless(condition.test(answer), "its value differs"));
  }

  private void add(List<byte[]> words, long answerBytes, Target.Receiver receiver)
      throws IOException {
    target.add(database, key.name(), words, answerBytes, receiver);
  }

  private void differsUnless(boolean isEqual, String description) {
    if (!isEqual && difference == null) {
      difference = description;
    }
  }
}
