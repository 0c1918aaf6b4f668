package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The executions of commands in a managed group, for the statistics of the server whose clients
 * have sent them. That server may hold no replica. A report has times, so it is never part of the
 * output of a proposal. Not thread-safe.
 */
public final class CommandReport {

  /** The sign of an id in a proposal: the server tracks the keys that these commands read. */
  public static final long TRACKED = Long.MIN_VALUE;

  /**
   * A mark of an id in a proposal: the server holds a replica, which passes the statistics to the
   * client directly. So no replica writes a report.
   */
  public static final long DIRECT = 1L << 62;

  /** The ids of the clients of one server differ only in this number of low bits. */
  public static final int CLIENT_BITS = 40;

  /** The slow log keeps this many words, and this many bytes of each, as in Redis. */
  private static final int MAX_WORDS = 32;

  private static final int WORD_BYTES = 128;

  private static final int SUBCOMMAND_BYTES = 16;

  /** A report of this size takes only slow commands, and one of twice the size takes none. */
  private static final int FULL_BYTES = 2 << 20;

  private static final byte LOOKED_UP = 0;
  private static final byte SUCCEEDED = 1;
  private static final byte FAILED = 2;
  private static final byte SLOW = 3;

  /** Takes the content of a report. */
  public interface Receiver {
    void lookedUp(int hits, int misses);

    /** Counts a command. The words end with its subcommand, if it has one. */
    void executed(String name, byte[][] words, long nanos, boolean hasFailed);

    /** Takes a command for the slow log, with the result of {@link CommandReport#abridge}. */
    void wasSlow(long client, byte[][] words, long nanos);
  }

  /** Stands for a client in the database, and adds its commands to the report. */
  private final class Caller implements CommandClient {
    private final long id;

    Caller(long id) {
      this.id = id;
    }

    @Override
    public long id() {
      return id;
    }

    /** Omits the command, because a replica does not know whether the server has a monitor. */
    @Override
    public void calledByScript(int database, byte[][] words) {}

    @Override
    public void read(List<byte[]> keys) {}

    @Override
    public void lookedUp(int hits, int misses) {
      if (bytes.size() < FULL_BYTES) {
        bytes.put(LOOKED_UP);
        Varint.put(bytes, hits);
        Varint.put(bytes, misses);
      }
    }

    @Override
    public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
      boolean isSlow = settings.isSlow(nanos);
      if (bytes.size() >= (isSlow ? 2 * FULL_BYTES : FULL_BYTES)) {
        return;
      }

      bytes.put(hasFailed ? FAILED : SUCCEEDED);
      Encoding.put(bytes, nanos);
      Varint.put(bytes, name.length());
      bytes.put(name);
      byte[] second = words.length > 1 ? words[1] : Bytes.EMPTY;
      Encoding.put(bytes, second, second.length > SUBCOMMAND_BYTES ? 0 : second.length);
      if (isSlow) {
        addSlow(abridge(words), nanos);
      }
    }

    private void addSlow(byte[][] words, long nanos) {
      bytes.put(SLOW);
      Encoding.put(bytes, id);
      Encoding.put(bytes, nanos);
      Varint.put(bytes, words.length);
      for (byte[] word : words) {
        Encoding.put(bytes, word, word.length);
      }
    }
  }

  private final ByteChunks bytes = new ByteChunks();
  private final Settings settings;

  CommandReport(Settings settings) {
    this.settings = settings;
  }

  /** Returns the number that the ids of the clients of one server have in common. */
  public static long serverOf(long client) {
    return client >>> CLIENT_BITS;
  }

  /** Returns the caller for the commands of a client. */
  CommandClient caller(long id) {
    return new Caller(id);
  }

  byte[] encode() {
    return bytes.read(0, bytes.size());
  }

  /** Passes a report on, with the client for those of its commands that are anonymous. */
  public static void decode(byte[] encoded, long sender, Receiver receiver) {
    ByteBuffer from = ByteBuffer.wrap(encoded);
    while (from.hasRemaining()) {
      byte kind = from.get();
      if (kind == LOOKED_UP) {
        receiver.lookedUp(Varint.get(from), Varint.get(from));
      } else if (kind == SLOW) {
        long client = from.getLong();
        long nanos = from.getLong();
        byte[][] words = new byte[Varint.get(from)][];
        Arrays.setAll(words, index -> Encoding.get(from));
        receiver.wasSlow(client == Proposal.ANONYMOUS ? sender : client, words, nanos);
      } else {
        long nanos = from.getLong();
        byte[][] words = {Encoding.get(from), Encoding.get(from)};
        receiver.executed(Bytes.text(words[0]), words, nanos, kind == FAILED);
      }
    }
  }

  /** Returns the words of a command as the slow log shows them. */
  public static byte[][] abridge(byte[][] words) {
    byte[][] kept = new byte[Math.min(words.length, MAX_WORDS)][];
    Arrays.setAll(kept, index -> shorten(words[index]));
    if (words.length > MAX_WORDS) {
      kept[MAX_WORDS - 1] = Bytes.of("... (" + (words.length - MAX_WORDS + 1) + " more arguments)");
    }
    return kept;
  }

  /** Returns a copy, because a stored string can share its array with the command that set it. */
  private static byte[] shorten(byte[] word) {
    String rest =
        word.length > WORD_BYTES ? "... (" + (word.length - WORD_BYTES) + " more bytes)" : "";
    return Bytes.of(Bytes.text(Arrays.copyOf(word, Math.min(word.length, WORD_BYTES))) + rest);
  }
}
