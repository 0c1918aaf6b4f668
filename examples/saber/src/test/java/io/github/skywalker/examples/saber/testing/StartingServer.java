package io.github.skywalker.examples.saber.testing;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.server.Server;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server that starts in its own thread, because an empty one waits for the others. */
final class StartingServer implements Closeable {

  private final FutureTask<Server> start;
  private final Thread thread;

  StartingServer(Settings settings, TlsOptions tls) {
    start = new FutureTask<>(() -> Server.start(settings, false, tls));
    thread = new Thread(start, "start-" + settings.self().id());
    thread.start();
  }

  /** Returns the server; empty while it starts. Throws the failure of its start. */
  Optional<Server> started() throws ExecutionException, InterruptedException {
    return start.isDone() ? Optional.of(start.get()) : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    // The interrupt is only meant for the wait of an empty server. Later, it would close files.
    while (!start.isDone()) {
      if (Stream.of(thread.getStackTrace())
          .anyMatch(frame -> frame.getMethodName().equals("tryToEnter"))) {
        thread.interrupt();
      }
      Uninterruptibles.joinUninterruptibly(thread, 20, TimeUnit.MILLISECONDS);
    }
    try {
      Uninterruptibles.getUninterruptibly(start).close();
    } catch (ExecutionException failed) {
      Throwable cause = Throwables.getRootCause(failed);
      if (!(cause instanceof InterruptedIOException
          || cause instanceof ClosedByInterruptException)) {
        throw new IOException(failed);
      }
    }
  }
}
