package io.github.skywalker.network;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.util.Labels;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reports dropped messages and refused connections: each one to the observer, and each kind once to
 * the log. Thread: any.
 */
final class Reporter {

  private static final Logger log = LoggerFactory.getLogger(Reporter.class);

  /**
   * The number of log lines that are remembered. It is limited because the lines contain text from
   * other nodes, which can vary without end.
   */
  private static final int MAX_REMEMBERED = 1_000;

  /** The maximum length of a text from another node. */
  private static final int MAX_FOREIGN_CHARACTERS = 200;

  private final NodeObserver observer;
  private final LongAdder droppedMessages = new LongAdder();
  private final LongAdder refusals = new LongAdder();

  /** Set when the address is opened. It is bound, and reports on TLS, before that. */
  volatile Labels labels = Labels.NONE;

  /** The lines that were logged. Guarded by itself. */
  private final SequencedSet<String> logged = new LinkedHashSet<>();

  Reporter(NodeObserver observer) {
    this.observer = observer;
  }

  void dropped(int node, String reason) {
    droppedMessages.increment();
    observer.dropped(node, reason);
  }

  void refused(Party peer, String reason) {
    refused(peer, RefusalKind.OTHER_REASON, reason);
  }

  /** Reports that this node refused a peer. The kind determines the log level. */
  void refused(Party peer, RefusalKind kind, String reason) {
    once(levelOf(kind), "Refused " + peer.describe(labels) + ": " + reason + ".");
    refusals.increment();
    observer.refused(peer.name(), reason);
  }

  long droppedMessages() {
    return droppedMessages.sum();
  }

  /** Returns how often this node has refused a peer or its message. */
  long refusals() {
    return refusals.sum();
  }

  void refusedBy(Party peer, RefusalKind kind, String reason) {
    String words = peer.describe(labels);
    String name = Character.toUpperCase(words.charAt(0)) + words.substring(1);
    String readable = printable(reason);
    once(levelOf(kind), name + " refuses this node: " + readable + ".");
    observer.refusedBy(peer.name(), readable);
  }

  /** Two kinds of refusal occur in healthy clusters: the refused node adapts and connects again. */
  private static Level levelOf(RefusalKind kind) {
    return kind == RefusalKind.NEWER_FORMAT_WANTED || kind == RefusalKind.EARLIER_START_WANTED
        ? Level.INFO
        : Level.WARN;
  }

  /** Logs a line as a warning the first time, and at debug level afterwards. */
  void once(String line) {
    once(Level.WARN, line);
  }

  private void once(Level level, String line) {
    boolean first;
    synchronized (logged) {
      first = logged.add(line);
      if (logged.size() > MAX_REMEMBERED) {
        logged.removeFirst();
      }
    }
    if (first && level == Level.INFO) {
      log.info("{}", line);
    } else if (first) {
      log.warn("{}", line);
    } else {
      log.debug("{} (again)", line);
    }
  }

  /**
   * Shortens a text from another node and replaces its control characters, so that the text cannot
   * imitate a separate log line.
   */
  static String printable(String text) {
    String head = text.substring(0, Math.min(text.length(), MAX_FOREIGN_CHARACTERS));
    return head.replaceAll("\\p{Cntrl}", "?");
  }
}
