package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A call that RocksDB has refused for another reason than {@linkplain DamageException damage}. */
final class RocksFailure extends IOException {

  private static final long serialVersionUID = 1L;

  /** The statuses of RocksDB, by what the caller may do next. */
  enum Kind {
    /** Flushes or compactions are behind. The call can be repeated. */
    BUSY,
    /** The call can be repeated when there is space. RocksDB then recovers by itself. */
    DISK_FULL,

    /** The files have a feature that this version of RocksDB lacks. They may be intact. */
    UNSUPPORTED,
    /** The database must be opened again. The files may be intact. */
    OTHER
  }

  private final Kind kind;

  RocksFailure(Kind kind, String message, @Nullable Exception cause) {
    super(message, cause);
    this.kind = kind;
  }

  /**
   * Returns a {@link DamageException} or an instance of this class. An opening needs {@link
   * DamageCheck}.
   */
  static IOException translate(RocksDBException failure) {
    Status status = failure.getStatus();
    if (status == null || status.getCode() != Status.Code.Corruption) {
      return refusal(failure);
    }
    IOException damage = new DamageException(String.valueOf(failure.getMessage()));
    damage.initCause(failure);
    return damage;
  }

  /** Like {@link #translate}, for a failure that proves no damage. */
  static RocksFailure refusal(RocksDBException failure) {
    Status status = failure.getStatus();
    return new RocksFailure(
        status == null ? Kind.OTHER : kind(status), String.valueOf(failure.getMessage()), failure);
  }

  private static Kind kind(Status status) {
    if (status.getSubCode() == Status.SubCode.NoSpace) {
      return Kind.DISK_FULL;
    }
    return switch (status.getCode()) {
      case Incomplete, TryAgain -> Kind.BUSY; // The first for a write, the second for a flush.
      case NotSupported -> Kind.UNSUPPORTED;
      default -> Kind.OTHER;
    };
  }

  /** Returns the kind of any failure. */
  static Kind kindOf(IOException failure) {
    return failure instanceof RocksFailure refused ? refused.kind : Kind.OTHER;
  }

  /** Returns the message of any exception, or its class if it has none. */
  static String messageOf(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getName());
  }
}
