package io.github.skywalker.examples.journey.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Throwables;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.store.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one database of this server, for one event loop. Thread: that event loop. */
public final class DatabaseReader {
  private static final Logger log = LoggerFactory.getLogger(DatabaseReader.class);

  /** Reads that wait together end when their replies have this size. */
  private static final int BATCH_BYTES = 32 << 10;

  /** Executes a read while the database is locked; see {@link LocalRead#runOn}. */
  public interface Runner {
    boolean run(LocalRead read, Replies out) throws IOException;
  }

  private final Database database;
  private final ThreadPoolExecutor thread;
  private final Executor loop;
  private final Runner runner;
  private final Replies buffer;

  public DatabaseReader(GroupAccess access, DiskReaders readers, Database database, Runner runner) {
    this.database = database;
    this.thread = readers.threadOf(database);
    this.loop = access.loop();
    this.runner = runner;
    this.buffer = access.buffer();
  }

  /** See {@link ReadSource#readNow}. */
  public @Nullable EncodedReply readNow(LocalRead read) throws IOException {
    buffer.clear();
    Boolean isDone = askNow(locked -> runner.run(read, buffer));
    return isDone != null && isDone ? EncodedReply.of(buffer, 0) : null;
  }

  /** See {@link ReadSource#readLater}. */
  public CompletableFuture<List<EncodedReply>> readLater(List<LocalRead> reads) {
    return askLater(locked -> {
      Replies out = new Replies();
      List<EncodedReply> replies = new ArrayList<>();
      for (LocalRead read : reads) {
        out.allow(DataLimits.REPLY_BYTES);
        if (out.countedBytes() > BATCH_BYTES || !runner.run(read, out)) {
          break;
        }
        replies.add(EncodedReply.of(out, replies.size()));
      }
      return replies;
    });
  }

  /** Runs a query on the present state. It can run twice, and on any thread. */
  public <T> CompletableFuture<T> ask(Database.Query<T> query) {
    try {
      T answer = askNow(query);
      return answer == null ? askLater(query) : completedFuture(answer);
    } catch (IOException unreadable) {
      return CompletableFuture.failedFuture(unreadable);
    }
  }

  /** Returns the reply for a read that has failed in a group. */
  public static EncodedReply failed(String group, Throwable failure) {
    if (Throwables.getRootCause(failure) instanceof Error error) {
      log.error("A read of {} has failed", group, error);
    }
    return EncodedReply.of(Reply.error(GroupErrors.ofRead(group, failure)));
  }

  /** Runs a query on the calling thread, if it does not have to wait; otherwise returns null. */
  private <T> @Nullable T askNow(Database.Query<T> query) throws IOException {
    // Queued reads show that the database is busy, and each attempt would wait for its lock.
    return thread.getQueue().isEmpty() ? database.askWithoutWaiting(query) : null;
  }

  /**
   * Runs a query on a thread that may wait. The event loop completes the result in a later task.
   */
  private <T> CompletableFuture<T> askLater(Database.Query<T> query) {
    CompletableFuture<T> result = new CompletableFuture<>();
    thread.execute(() -> askAndWait(query, result));
    return result;
  }

  private <T> void askAndWait(Database.Query<T> query, CompletableFuture<T> result) {
    try {
      database.ask(
          query, answer -> CompletableFuture.runAsync(() -> result.complete(answer), loop));
    } catch (RejectedExecutionException closed) {
      log.debug("A read of {} has ended after its client port", database, closed);
    } catch (IOException failure) {
      loop.execute(() -> result.completeExceptionally(failure));
    } catch (RuntimeException failure) {
      log.error("A read of {} has failed", database, failure);
      loop.execute(() -> result.completeExceptionally(failure));
    }
  }
}
