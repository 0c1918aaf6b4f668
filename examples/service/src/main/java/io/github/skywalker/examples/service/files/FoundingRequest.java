package io.github.skywalker.examples.service.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The request of an operator to found a cluster, for a server without an admin port. It is a file
 * in a private directory of the server, so it needs the rights of that server. A request reaches
 * only a process that is already running, and only once. Thread: any.
 */
public final class FoundingRequest {
  /** A waiting server calls {@link #take} several times within this time. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final String NAME = "founding-request";
  private static final int POLL_MILLIS = 50;

  private final Path file;

  private FoundingRequest(Path directory) {
    this.file = directory.resolve(NAME);
  }

  /** Begins to accept requests. Discards one that was made before this call. */
  public static FoundingRequest listen(Path directory) throws IOException {
    FoundingRequest requests = new FoundingRequest(directory);
    Files.deleteIfExists(requests.file);
    return requests;
  }

  /** Returns whether a request has arrived since the last call. */
  public boolean take() throws IOException {
    return Files.deleteIfExists(file);
  }

  /**
   * Makes a request, and waits until a server has taken it.
   *
   * @throws IOException if no server waits in this directory; the request is withdrawn then
   */
  public static void send(Path directory) throws IOException, InterruptedException {
    String nobody =
        "No empty server waits in "
            + directory
            + ". Start all servers, and run this command on the computer of one of them, as its"
            + " user.";
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new IOException(nobody);
    }
    Path file = Files.write(directory.resolve(NAME), new byte[0]);
    long end = System.nanoTime() + PATIENCE.toNanos();
    boolean isWithdrawn;
    try {
      while (Files.exists(file) && System.nanoTime() - end < 0) {
        Thread.sleep(POLL_MILLIS);
      }
    } finally {
      isWithdrawn = Files.deleteIfExists(file);
    }
    if (isWithdrawn) {
      throw new IOException(nobody);
    }
  }
}
