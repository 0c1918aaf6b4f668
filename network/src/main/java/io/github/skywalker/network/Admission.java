package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.util.Labels;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a process may act as the node whose id it claims. In each handshake, both nodes
 * call it before they use the connection. So the cluster detects a node that has lost its data
 * directory, was rolled back, or runs twice.
 */
@FunctionalInterface
public interface Admission {

  /**
   * The decision about one process.
   *
   * @param kind what the refused node can do about the refusal; ignored if the process is admitted
   * @param reason the reason for the refusal, for logs; empty if the process is admitted
   * @param wantedStart the earlier start that the data directory of the refused node must contain,
   *     for {@link RefusalKind#EARLIER_START_WANTED}
   * @param reportedBatch the last batch that the refused node had reported as synced, for {@link
   *     RefusalKind#LOG_TOO_SHORT}
   * @param wantedFormat the format that the refused node must use, for {@link
   *     RefusalKind#NEWER_FORMAT_WANTED}
   */
  record Verdict(
      RefusalKind kind, String reason, long wantedStart, long reportedBatch, int wantedFormat) {

    public static final Verdict ADMITTED = new Verdict(RefusalKind.OTHER_REASON, "", 0, 0);

    /** Creates a verdict that asks for no format. */
    public Verdict(RefusalKind kind, String reason, long wantedStart, long reportedBatch) {
      this(kind, reason, wantedStart, reportedBatch, 0);
    }

    /** Returns the refusal of a node that does not use the finalized format of the cluster yet. */
    public static Verdict newerFormatWanted(int format) {
      String reason =
          "the upgrade of this cluster to format "
              + format
              + " is finalized: it must use this format, and connect again";
      return new Verdict(RefusalKind.NEWER_FORMAT_WANTED, reason, 0, 0, format);
    }

    public static Verdict refused(RefusalKind kind, String reason) {
      return new Verdict(kind, reason, 0, 0);
    }

    public boolean isAdmitted() {
      return reason.isEmpty();
    }
  }

  /**
   * Decides whether another node is admitted. The method must not block: if something must be
   * written to disk first, another thread writes it and then completes the result. The node is
   * refused if the result fails, or is not complete within the time limit of the handshake. Thread:
   * network loop.
   *
   * @param hello the id, data directory and start that the other node claims. The format was
   *     checked, and the node id differs from that of this node.
   */
  CompletionStage<Verdict> admit(Hello hello);

  /** Returns the record of this node's present start for one peer. Thread: network loop. */
  default StartRecord introduce(int toNode) {
    return StartRecord.getDefaultInstance();
  }

  /**
   * Returns the id of the data directory with which a node was admitted before; empty if it never
   * was. Thread: network loop.
   */
  default byte[] dataIdOf(int node) {
    return new byte[0];
  }

  /**
   * Called when another node has refused this one. Thread: network loop.
   *
   * @param node the id of the node to which the connection was opened. Without TLS, another program
   *     may have answered.
   */
  default void refusedBy(int node, Hello refusal) {}

  /**
   * Called when a node was refused because it knows another data directory for this one. Its log
   * names a member with the id and the address of this node. Thread: network loop.
   */
  default void otherDirectoryExpected(int byNode) {}

  /**
   * Whether the calls of this node may cause {@link #otherDirectoryExpected} on other nodes.
   * Thread: network loop.
   */
  default boolean mayExcludeOthers() {
    return true;
  }

  /**
   * Called when a node with the same cluster name has connected, before it is admitted or refused.
   * Thread: network loop.
   *
   * @param expectedNode the id of the node that the caller expects at this address
   */
  default void called(Member caller, int expectedNode) {}

  /**
   * Returns the handler of clients and visits; null if this node has none. Thread: network loop.
   */
  default @Nullable Visitors visitors() {
    return null;
  }

  default Labels labels() {
    return Labels.NONE;
  }
}
