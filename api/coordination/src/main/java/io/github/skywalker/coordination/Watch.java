package io.github.skywalker.coordination;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Mirror;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows keys of the map, or a leader, until it is closed. It continues after each failure, also
 * in a group that was restored.
 *
 * <p>Thread: any. No method blocks.
 */
public final class Watch implements AutoCloseable {

  /** Receives the rows and events below a prefix, one call at a time. */
  interface Follower {
    /** Called before all rows are read: at the start, and after events were missed. */
    default void loading() {}

    void changed(byte[] key, byte[] row);

    void loaded();
  }

  private final ProcessSession session;
  private final byte[] prefix;
  private final Follower follower;
  private final Executor executor;
  private final CompletableFuture<Void> started;
  private volatile boolean isClosed;

  /** Thread: the loop. */
  private @Nullable FeedSubscription subscription;

  Watch(ProcessSession session, byte[] prefix, Follower follower, Executor executor) {
    this.session = session;
    this.started = session.link.group().newFuture();
    this.prefix = prefix;
    this.follower = follower;
    this.executor = executor;
  }

  /** Returns a future that completes when the listener has got the present state, or is closed. */
  public CompletableFuture<Void> started() {
    return started.copy();
  }

  /** Ends the watch. A call of the listener may still be in progress. */
  @Override
  public void close() {
    isClosed = true;
    session.environment.callBack(() -> started.complete(null));
    session.environment.execute(() -> {
      session.watches.remove(this);
      if (subscription != null) {
        subscription.close();
      }
    });
  }

  /** Thread: the loop. */
  void subscribe() {
    if (isClosed || !session.allows(this)) {
      close();
      return;
    }
    session.watches.add(this);
    subscription =
        session.link.group().feed().withPrefix(prefix).deliverOn(executor).mirror(new Copy());
    session.link.then(
        subscription.ended(),
        none -> {},
        failure -> {
          session.failed(failure);
          // A refusal lasts until an operator changes the options or the policy of the nodes.
          boolean isRefused =
              failure instanceof FeedException end && end.reason() == FeedException.Reason.REFUSED;
          session.environment.schedule(
              isRefused ? session.leaseNanos : session.retryNanos, this::subscribe);
        });
  }

  static Bytes pageQuestion(byte[] prefix, byte[] from) {
    return new Bytes().tag(Protocol.PAGE).array(prefix).array(from);
  }

  /** Passes on the rows of a page, and returns the first key of the next one. */
  static Optional<byte[]> readPage(ByteBuffer page, BiConsumer<byte[], byte[]> rows) {
    while (Bytes.flag(page)) {
      rows.accept(Bytes.array(page), Bytes.array(page));
    }
    return Optional.of(Bytes.array(page)).filter(next -> next.length > 0);
  }

  private final class Copy implements Mirror {
    @Override
    public void clear(String group) {
      follower.loading();
    }

    @Override
    public byte[] question(String group, byte[] from) {
      return pageQuestion(prefix, from).toArray();
    }

    @Override
    public Optional<byte[]> load(String group, byte[] page) {
      Optional<byte[]> next = readPage(GroupLink.open(page), this::changed);
      if (next.isEmpty() && !isClosed) {
        follower.loaded();
        session.environment.callBack(() -> started.complete(null));
      }
      return next;
    }

    @Override
    public void onEvent(FeedEvent event) {
      changed(event.key(), event.value());
    }

    private void changed(byte[] key, byte[] row) {
      if (!isClosed) {
        follower.changed(key, row);
      }
    }
  }
}
