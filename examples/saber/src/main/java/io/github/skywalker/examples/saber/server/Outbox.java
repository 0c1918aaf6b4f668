package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;

/**
 * The frames for a client that its connection has not taken yet. Guarded by the monitor of {@code
 * SaberMachine}.
 */
final class Outbox {

  private static final int MAX_INITIAL_BYTES = 32 << 10;

  private final LongSupplier socketBacklog;
  private final Runnable wake;

  /** Null while it is empty, so that idle clients take little memory. */
  private @Nullable Encoder frames;

  private int lastSize;

  Outbox(LongSupplier socketBacklog, Runnable wake) {
    this.socketBacklog = socketBacklog;
    this.wake = wake;
  }

  void add(Record header, @Nullable Record body) {
    if (frames == null) {
      frames = new Encoder(Math.min(lastSize, MAX_INITIAL_BYTES));
      wake();
    }
    int start = frames.beginFrame();
    frames.put(header);
    if (body != null) {
      frames.put(body);
    }
    frames.endFrame(start);
  }

  /** Schedules the connection to send the frames and to admit more requests. */
  void wake() {
    wake.run();
  }

  int size() {
    return frames == null ? 0 : frames.size();
  }

  /** The bytes that wait here or in the connection. */
  long backlog() {
    long taken = socketBacklog.getAsLong();
    return size() + (taken == Long.MAX_VALUE ? 0 : taken); // A closed channel reports the maximum.
  }

  @Nullable ByteBuffer take() {
    if (frames == null) {
      return null;
    }
    ByteBuffer taken = frames.view();
    lastSize = frames.size();
    frames = null;
    return taken;
  }
}
