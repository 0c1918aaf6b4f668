package io.github.skywalker.examples.journey.server.groups;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a batch is sent. A round trip between the nodes costs as much as dozens of commands,
 * so the batch stays open for a few passes of the event loop over its sockets, as long as each pass
 * adds a command. There is no timer, and the command of a single client is sent at once. Thread:
 * the event loop.
 */
public final class BatchTrigger {

  private static final int MAX_PASSES = 4;

  private final EventExecutor loop;
  private final Runnable send;
  private boolean isDue;
  private boolean expectsMore;
  private boolean isBusy;
  private int passes;

  public BatchTrigger(EventExecutor loop, Runnable send) {
    this.loop = loop;
    this.send = send;
  }

  /** Called when a command has been added. */
  public void added() {
    expectsMore = isBusy;
    if (!isDue) {
      isDue = true;
      loop.execute(this::check);
    }
  }

  /** Called when a batch has been answered. Its clients are likely to send further commands. */
  public void answered(int commands) {
    isBusy = commands > 1;
    added();
  }

  private void check() {
    if (expectsMore && passes++ < MAX_PASSES) {
      expectsMore = false;
      // Unlike a plain task, a scheduled one runs after the next pass over the sockets.
      var _ = loop.schedule(this::check, 0, TimeUnit.NANOSECONDS);
      return;
    }
    isDue = false;
    passes = 0;
    send.run();
  }
}
