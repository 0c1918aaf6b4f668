package io.github.skywalker.machine.rocksdb;

import java.io.File;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A call that RocksDB has refused for another reason than {@linkplain DamageException damage}. */
final class RocksFailure extends IOException {

  private static final long serialVersionUID = 1L;

  /** RocksDB has no status of its own for a lock that is held. These are its texts. */
  private static final Pattern LOCKED = Pattern.compile("lock file|lock hold by");

  /** RocksDB also reports corruption if the system has refused a call while it loads tables. */
  private static final Pattern REFUSED_CALL =
      Pattern.compile("IO error|Memory limit|Not implemented");

  private static final Pattern MISSING = Pattern.compile("No such file|cannot find the file");

  /** Finds the directory of a table or a manifest in a message. */
  private static final Pattern NEEDED_FILE =
      Pattern.compile(": ((?:(?!: ).)+?)/(?:\\d+\\.sst|MANIFEST-\\d+)");

  /** The statuses of RocksDB, by what the caller may do next. */
  enum Kind {
    /** Flushes or compactions are behind. The call can be repeated. */
    BUSY,
    /** The call can be repeated when there is space. RocksDB then recovers by itself. */
    DISK_FULL,
    /** The database is open elsewhere. */
    IN_USE,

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

  /** Returns a {@link DamageException} or an instance of this class. */
  static IOException translate(RocksDBException failure) {
    Status status = failure.getStatus();
    String message = String.valueOf(failure.getMessage());
    if (status != null && provesDamage(status, message)) {
      IOException damage = new DamageException(message);
      damage.initCause(failure);
      return damage;
    }
    return new RocksFailure(status == null ? Kind.OTHER : kind(status, message), message, failure);
  }

  private static boolean provesDamage(Status status, String message) {
    return switch (status.getCode()) {
      case Corruption -> !REFUSED_CALL.matcher(message).find() || lacksFile(message);
      case IOError -> lacksFile(message);
      default -> false;
    };
  }

  /** A file is lost only if its directory is still there. */
  private static boolean lacksFile(String message) {
    Matcher file = NEEDED_FILE.matcher(message);
    return MISSING.matcher(message).find() && file.find() && new File(file.group(1)).isDirectory();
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

  /** Returns the message of any exception, or its class if it has none. */
  static String messageOf(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getName());
  }
}
