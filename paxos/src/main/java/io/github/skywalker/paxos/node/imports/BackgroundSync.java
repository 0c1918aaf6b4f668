package io.github.skywalker.paxos.node.imports;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Throwables;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.runtime.Completions;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Syncs one staged file at a time, while further pieces are written. Thread: the loop of imports.
 */
final class BackgroundSync {
  /** A file is synced in such parts, so that no sync of the log waits behind a whole one. */
  private static final int SYNCED_BYTES = 8 << 20;

  private record Sync(StagedState state, CompletableFuture<Void> result) {}

  private final Executor syncs;
  private @Nullable Sync last;

  BackgroundSync(Executor syncs) {
    this.syncs = syncs;
  }

  /** Returns whether a piece completes a part of its file. */
  static boolean isDue(long offset, int bytes) {
    return offset / SYNCED_BYTES != (offset + bytes) / SYNCED_BYTES;
  }

  /** Starts a sync. The last one must have passed {@link #check}. */
  void start(StagedState state, String file) {
    last = new Sync(state, Completions.run(syncs, () -> state.syncFile(file)));
  }

  /** Completes when no sync runs. It never fails. */
  CompletableFuture<Boolean> ended() {
    return last == null ? completedFuture(true) : last.result().handle((done, failure) -> true);
  }

  /**
   * Throws if the last sync has failed, and deletes its state: a later sync may succeed although
   * bytes were lost. Call it after {@link #ended}.
   */
  void check() throws IOException {
    Sync checked = last;
    if (checked == null) {
      return;
    }
    last = null;
    try {
      checked.result().join();
    } catch (CompletionException failed) {
      checked.state().delete();
      throw new IOException(Request.reason(Throwables.getRootCause(failed)), failed);
    }
  }
}
