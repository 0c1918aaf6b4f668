package io.github.skywalker.examples.files;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The commands and queries of the store. A list has at most {@link #PAGE} elements. */
@SuppressWarnings("ArrayRecordComponent")
public sealed interface Request {
  Service SERVICE = Service.of(Request.class, Problem.class).withKey("tenant");

  int PAGE = 1_000;

  /** A file travels in one message when it moves. */
  int MAX_FILE_BYTES = 48 << 10;

  /** Creates a tenant, or changes its limits. Files in the trash count towards the quota. */
  record SetTenant(String tenant, long quota, Duration trashTime)
      implements Request, Command<Void> {}

  /** Deletes a tenant with all its files. */
  record DeleteTenant(String tenant) implements Request, Command<Void> {}

  record MakeFolder(String tenant, String path) implements Request, Command<Void> {}

  /** Creates or replaces a file. */
  record Put(String tenant, String path, String owner, byte[] content)
      implements Request, Command<Void> {}

  /** Deletes an empty folder, or puts a file into the trash. */
  record Delete(String tenant, String path) implements Request, Command<Void> {}

  /** Takes a file out of the trash. */
  record Restore(String tenant, long id) implements Request, Command<Void> {}

  /** Begins to move a file. It keeps its place until the other tenant has taken it. */
  record Move(String tenant, String path, String toTenant, String toPath)
      implements Request, Command<Void> {}

  /** The second half of a {@link Move}. */
  record Receive(String tenant, String path, String owner, byte[] content, Name source)
      implements Request, Command<Void> {}

  record Read(String tenant, String path) implements Request, Query<byte[]> {}

  /** Returns empty if nothing has the path. */
  record Find(String tenant, String path) implements Request, Query<Optional<Item>> {}

  /** Lists a folder by names, after a given one. */
  record ListFolder(String tenant, String path, String after)
      implements Request, Query<List<Entry>> {}

  /** Lists the files of an owner, after a given path unless that is empty. */
  record ListOwned(String tenant, String owner, String after)
      implements Request, Query<List<Entry>> {}

  record ListTrash(String tenant, long afterId) implements Request, Query<List<Entry>> {}

  record GetTenant(String tenant) implements Request, Query<Tenant> {}

  /** Has no key, and reads the rows of all tenants in a shard whose names begin with a text. */
  record Audit(String prefix) implements Request, Query<Sums> {}

  record Tenant(long quota, Duration trashTime, long used, long lastId, int moves) {
    Tenant plus(long bytes, int ids, int moreMoves) {
      return new Tenant(quota, trashTime, used + bytes, lastId + ids, moves + moreMoves);
    }
  }

  sealed interface Item {}

  record Folder() implements Item {}

  /**
   * A file without its content.
   *
   * @param failedMove the reason why its last move was refused
   */
  record File(
      long id,
      String owner,
      int size,
      Instant changed,
      boolean isMoving,
      Optional<Problem> failedMove)
      implements Item {
    File withMove(boolean isMovingNow, Optional<Problem> failure) {
      return new File(id, owner, size, changed, isMovingNow, failure);
    }
  }

  record Entry(String path, Item item) {}

  /**
   * The result of an {@link Audit}.
   *
   * @param bytes of the files, including those in the trash
   * @param booked the used bytes that the tenants have noted
   * @param stored the bytes of the contents
   */
  record Sums(long files, long trashed, long moves, long bytes, long booked, long stored) {
    static final Sums ZERO = new Sums(0, 0, 0, 0, 0, 0);

    Sums plus(Sums other) {
      return new Sums(
          files + other.files,
          trashed + other.trashed,
          moves + other.moves,
          bytes + other.bytes,
          booked + other.booked,
          stored + other.stored);
    }
  }
}
