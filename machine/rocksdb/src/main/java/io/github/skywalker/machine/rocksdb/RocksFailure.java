package io.github.skywalker.machine.rocksdb;

import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A call that RocksDB has refused for another reason than {@linkplain DamageException damage}. */
final class RocksFailure extends IOException {

  private static final long serialVersionUID = 1L;

  /** RocksDB has no status of its own for a lock that is held. These are its texts. */
  private static final Pattern LOCKED = Pattern.compile("lock file|lock hold by");

  /** The statuses of RocksDB, by what the caller may do next. */
  enum Kind {
    /** Flushes or compactions are behind. The call can be repeated. */
    BUSY,
    /** The call can be repeated when there is space. RocksDB then recovers by itself. */
    DISK_FULL,
    /** The database is open elsewhere. */
    IN_USE,
    /** The path of the database or its engine cannot be used. The files may be intact. */
    UNREACHABLE,
    /** The files have a feature that this version of RocksDB lacks. They may be intact. */
    UNSUPPORTED,
    /** The database must be opened again. */
    OTHER
  }

  private final Kind kind;

  RocksFailure(Kind kind, String message, @Nullable Exception cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** Returns a {@link DamageException} or an instance of this class. */
  static IOException translate(RocksDBException failure) {
    Status status = failure.getStatus();
    String message = String.valueOf(failure.getMessage());
    if (status != null && status.getCode() == Status.Code.Corruption) {
      IOException damage = new DamageException(message);
      damage.initCause(failure);
      return damage;
    }
    return new RocksFailure(status == null ? Kind.OTHER : kind(status, message), message, failure);
  }

  private static Kind kind(Status status, String message) {
    if (status.getSubCode() == Status.SubCode.NoSpace) {
      return Kind.DISK_FULL;
    }
    return switch (status.getCode()) {
      case Incomplete, TryAgain -> Kind.BUSY; // The first for a write, the second for a flush.
      case NotSupported -> Kind.UNSUPPORTED;
      case IOError -> LOCKED.matcher(message).find() ? Kind.IN_USE : Kind.OTHER;
      default -> Kind.OTHER;
    };
  }

  /** Returns the kind of any failure. */
  static Kind kindOf(IOException failure) {
    return failure instanceof RocksFailure refused ? refused.kind : Kind.OTHER;
  }
}
