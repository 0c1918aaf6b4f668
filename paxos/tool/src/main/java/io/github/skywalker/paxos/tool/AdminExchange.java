package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One request to an admin port, which is given up if its connection falls silent. Rule B5.
 *
 * <p>Thread: the caller of {@link #run}. The threads of the HTTP client add the received bytes.
 */
final class AdminExchange {
  /** See {@code RequestHandler} in the admin port. */
  private static final String KEEP_ALIVE = "Skywalker-Keep-Alive";

  private static final int STATUS_DIGITS = 3;

  /** Silence is counted in steps, so that a pause of this process counts as one of them. */
  private static final int STEPS = 10;

  /** Thrown if the connection has stayed open and silent. */
  static final class SilenceException extends IOException {
    private static final long serialVersionUID = 1L;

    SilenceException(Duration time) {
      super("nothing has arrived for " + time.toSeconds() + " s");
    }
  }

  private final HttpClient http;
  private final HttpRequest request;
  private final Duration silence;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  /** The number of the parts of the answer that have arrived, beginning with its headers. */
  private final AtomicLong arrivals = new AtomicLong();

  /**
   * Prepares a request.
   *
   * @param silence the longest time without a byte of the server
   */
  AdminExchange(HttpClient http, HttpRequest.Builder request, Duration silence) {
    this.http = http;
    this.request = request.header(KEEP_ALIVE, "wanted").build();
    this.silence = silence;
  }

  /** Sends the request, and waits for the answer for at most a time. */
  AdminAnswer run(Duration limit) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<Void>> answer = http.sendAsync(request, this::collect);
    try {
      return unwrap(await(answer, limit));
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause
          ? cause
          : new IOException(failed.getCause());
    } finally {
      answer.cancel(true); // Closes the connection.
    }
  }

  private HttpResponse.BodySubscriber<Void> collect(HttpResponse.ResponseInfo headers) {
    arrivals.incrementAndGet();
    return HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> {
      part.ifPresent(body::writeBytes);
      arrivals.incrementAndGet();
    });
  }

  private HttpResponse<Void> await(CompletableFuture<HttpResponse<Void>> answer, Duration limit)
      throws IOException, InterruptedException, ExecutionException {
    long stepNanos = silence.toNanos() / STEPS;
    long seen = 0;
    int silentSteps = 0;
    for (long left = limit.toNanos(); left > 0; left -= stepNanos) {
      try {
        return answer.get(stepNanos, TimeUnit.NANOSECONDS);
      } catch (TimeoutException notYet) {
        long arrived = arrivals.get();
        silentSteps = arrived == seen ? silentSteps + 1 : 0;
        seen = arrived;
      }
      if (silentSteps == STEPS) {
        throw new SilenceException(silence);
      }
    }
    throw new HttpTimeoutException("request timed out");
  }

  /** A delayed answer consists of line feeds, the digits of its status, and its content. */
  private AdminAnswer unwrap(HttpResponse<Void> answer) throws IOException {
    byte[] bytes = body.toByteArray();
    if (!answer.headers().firstValue(KEEP_ALIVE).orElse("").equals("delayed")) {
      return new AdminAnswer(answer.uri(), answer.statusCode(), bytes);
    }
    int start = 0;
    while (start < bytes.length && bytes[start] == '\n') {
      start++;
    }
    String status =
        new String(bytes, start, Math.min(STATUS_DIGITS, bytes.length - start), US_ASCII);
    if (!status.matches("\\d{" + STATUS_DIGITS + "}")) {
      throw new IOException("the answer has ended before its status");
    }
    return new AdminAnswer(
        answer.uri(),
        Integer.parseInt(status),
        Arrays.copyOfRange(bytes, start + STATUS_DIGITS, bytes.length));
  }
}
