package io.github.skywalker.machine.tables.undo;

import com.google.common.base.Throwables;
import com.google.common.primitives.Bytes;
import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The requests with which the tool restores a key. Its {@link Step}s go through the log, so later
 * releases must execute them alike. Each one can be repeated.
 *
 * <p>{@link Begin} locks the key, {@link Stage} stores the new rows apart from the state, and
 * {@link Commit} decides. Until then, the restore ends without effect if the tool falls silent.
 * Afterwards the group completes it by itself. A group has one restore at a time.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public final class Restore {
  /** Encodes the steps, and all results. */
  public static final Service SERVICE = Service.of(Request.class);

  /** Encodes a request on its way to a node. */
  public static final RecordCodec<Request> REQUESTS = RecordCodec.of(Request.class);

  /** Precedes a step in the log. No command of a service begins with this byte. */
  public static final byte PREFIX = (byte) 0xFF;

  /** A restore ends if it has had no step for this time, and is not committed. */
  public static final long PATIENCE_MILLIS = 15_000;

  /** The rows in a request or a result end after this size. */
  public static final int BATCH_BYTES = 256 << 10;

  /** They also end after this number. */
  public static final int BATCH_ROWS = 500;

  private Restore() {}

  /** The part of a machine that answers {@link Compare} and {@link ReadRows}. */
  public interface Reads {
    /** Answers a query, or throws a {@code RefusedException}. Thread: apply loop. */
    Result answer(Query<?> query);
  }

  /** Returns the bytes of a step in the log. */
  public static byte[] commandOf(Step step) {
    return Bytes.concat(new byte[] {PREFIX}, SERVICE.codecs().command(step));
  }

  /** Returns the result of a computation as an output of {@link #SERVICE}, or its refusal. */
  public static byte[] outputOf(Supplier<Result> computation) {
    try {
      return SERVICE.codecs().answer(computation::get);
    } catch (Exception unchecked) {
      Throwables.throwIfUnchecked(unchecked);
      throw new AssertionError("A supplier has no checked exceptions", unchecked);
    }
  }

  /** Decodes an output, and turns a refusal into an exception with its text. */
  public static <R> R resultOf(Supplier<R> decoding) throws IOException {
    try {
      return decoding.get();
    } catch (RefusedException refusal) {
      throw new IOException(refusal.getMessage(), refusal);
    }
  }

  /** A request of the tool. */
  public sealed interface Request {
    /** The key that the request concerns. */
    byte[] key();
  }

  /** A command for the machine. */
  public sealed interface Step extends Request, Command<State> {}

  /** Changes nothing. */
  public record Look(byte[] key) implements Step {}

  /** Locks a key, unless another restore runs. The id is a random number other than 0. */
  public record Begin(byte[] key, long id) implements Step {}

  /** Stores rows. The steps of a restore have the numbers 1, 2, 3, and so on. */
  public record Stage(byte[] key, long id, long number, List<Slice> rows) implements Step {}

  /**
   * Decides the restore, unless a reply has reached the key since a {@link Running#revision}.
   *
   * @param reason a text for the history
   */
  public record Commit(byte[] key, long id, long revision, String reason) implements Step {}

  /** Ends a restore that is not committed. */
  public record Cancel(byte[] key, long id) implements Step {}

  /** The phases of a restore, in their order. */
  public enum Phase {
    /** Commands of the key are refused, and its timers wait. */
    STAGING,
    /** Replies wait too. Queries see the former rows. */
    APPLYING,
    /** Queries see the new rows, and the replies are executed. */
    REPLYING,
    /** The key serves again. */
    CLEANING
  }

  /**
   * A running restore.
   *
   * @param revision counts the replies that the key has executed since it was locked
   * @param rows the number of rows that the present phase has stored or applied
   */
  public record Running(long id, Phase phase, long revision, long rows) {}

  /** A committed restore, with the time of its decision. */
  public record Committed(long id, long millis) {}

  /**
   * A group after a step.
   *
   * @param obstacle the work that must end before the rows of the key and its history agree; empty
   *     if there is none
   */
  public record State(
      long instance,
      long millis,
      String obstacle,
      Optional<Running> running,
      Optional<Committed> last) {}

  /**
   * A stored row or timer, or a part of a large one.
   *
   * @param bytes the next bytes of its value; empty if it must not exist
   */
  public record Slice(byte[] key, int offset, Optional<byte[]> bytes, boolean isLast) {}

  /** Reads the rows and timers of a key, from an offset in the value of a stored key on. */
  public record ReadRows(byte[] key, byte[] from, int offset, boolean withValues)
      implements Request, Query<List<Slice>> {}

  /**
   * A stored row or timer of any version.
   *
   * @param value empty if it must not exist
   * @param isHash whether the value is replaced by its SHA-256, because it is large
   */
  public record Wanted(byte[] key, Optional<byte[]> value, boolean isHash) {}

  /** Converts rows to the present types and to a key, and compares them with the present ones. */
  public record Compare(byte[] key, List<Wanted> rows) implements Request, Query<List<Compared>> {}

  /**
   * The result for one row.
   *
   * @param key the stored key that it has now; no bytes if its table is removed
   * @param converted empty if the value needs no conversion
   * @param present the present value; no bytes if it is large
   */
  public record Compared(
      byte[] key,
      Optional<byte[]> converted,
      Optional<byte[]> present,
      boolean differs,
      List<Claim> claims) {}

  /**
   * The value of a row in a unique index.
   *
   * @param rival the stored key of another row that has this value now
   */
  public record Claim(String index, byte[] value, Optional<byte[]> rival) {}

  /** Asks a node for a page of its history. */
  public record ReadNotes(int group, byte[] key, HistoryPage.Position from, long sinceMillis)
      implements Request, Query<Notes> {}

  /** The fields of a {@link HistoryPage}. */
  public record Notes(
      List<HistoryPage.Piece> pieces,
      HistoryPage.Position next,
      Optional<Long> sinceMillis,
      boolean isLast) {}
}
