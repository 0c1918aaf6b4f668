package io.github.skywalker.paxos.admin;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the callers that change the cluster, get its data, or have a wrong token. Thread: the one of
 * the server.
 */
final class AuditLog {
  /** Has a name of its own, so that a program can send these lines to another file. */
  private static final Logger log = LoggerFactory.getLogger("io.github.skywalker.audit");

  /** A backup or a watch counts as ended after this time without a request. */
  static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The least time between two lines about wrong tokens. */
  static final long WRONG_TOKEN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_CHARACTERS = 300;

  /** An operation that consists of many requests. */
  private record Series(String caller, String subject) {}

  private final int node;
  private final LongSupplier nanos;

  /** The time of the last request of each series, the oldest first. */
  private final Map<Series, Long> running = new LinkedHashMap<>();

  private long nextWrongToken;
  private long omitted;

  AuditLog(int node, LongSupplier nanos) {
    this.node = node;
    this.nanos = nanos;
    this.nextWrongToken = nanos.getAsLong();
  }

  /** Logs a request with the right token before it runs, unless it continues a logged operation. */
  void action(String caller, QueryStringDecoder request) {
    if (!continues(caller, request)) {
      // A token in the address is refused or ignored, but may be the right one.
      String target = request.uri().replaceAll("(?i)(token=)[^&]*", "$1...");
      log.info("Node {}: {} requests {}", node, caller, printable(target));
    }
  }

  private boolean continues(String caller, QueryStringDecoder request) {
    Map<String, List<String>> given = request.parameters();
    return switch (request.path()) {
      case "/backup/content" -> {
        var _ = isRunning(new Series(caller, "backup"));
        yield false;
      }
      case "/backup/checkpoint", "/backup/piece" -> isRunning(new Series(caller, "backup"));
      case "/feed/events" ->
          isRunning(new Series(caller, "events of " + given.get("group")))
              && given.containsKey("after")
              && !given.get("after").contains("oldest");
      case "/import/step" -> isRunning(new Series(caller, "import"));
      case "/holders" -> isRunning(new Series(caller, "holders"));
      case "/data/top" -> isRunning(new Series(caller, "top of " + given.get("name")));
      case "/data/tables" ->
          isRunning(new Series(caller, "tables of " + given.get("name")))
              && given.containsKey("after");
      default -> false;
    };
  }

  /** Notes a request of a series, and returns whether the series has had another one recently. */
  private boolean isRunning(Series series) {
    long now = nanos.getAsLong();
    Iterator<Long> oldest = running.values().iterator();
    while (oldest.hasNext() && now - oldest.next() > PAUSE_NANOS) {
      oldest.remove();
    }
    boolean isRunning = running.remove(series) != null;
    running.put(series, now);
    return isRunning;
  }

  /** Logs a request with a wrong token, or without the token that it needs. */
  void wrongToken(String caller, QueryStringDecoder request) {
    long now = nanos.getAsLong();
    if (now - nextWrongToken < 0) {
      omitted++;
      return;
    }
    log.warn(
        "Node {}: {} has a missing or wrong token for {}{}",
        node,
        caller,
        printable(request.rawPath()),
        omitted == 0 ? "" : " (" + omitted + " further such requests since the last line)");
    nextWrongToken = now + WRONG_TOKEN_NANOS;
    omitted = 0;
  }

  private static String printable(String target) {
    return target
        .substring(0, Math.min(target.length(), MAX_CHARACTERS))
        .replaceAll("\\P{Graph}", "?");
  }
}
