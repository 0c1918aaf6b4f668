package io.github.skywalker.api;

import java.util.List;

/**
 * The messages on which two groups disagree since a recovery. See {@link Catalog#lostMessages}.
 *
 * <p>The commands of the messages are not kept. The report can lack messages whose other group was
 * deleted, and does not show one that a recovered target executes with another output than before.
 *
 * @param uncheckedGroups the names of the groups that have not answered. Further messages from or
 *     to them may be lost.
 */
public record LostMessages(List<Range> ranges, List<String> uncheckedGroups) {
  /** The part of an exchange that a recovery has lost. */
  public enum Side {
    /**
     * The target has executed the messages, and the sender has lost the commands that sent them.
     */
    SENDER,

    /**
     * The sender has got the replies, and the target has lost the executions. They are not
     * repeated.
     */
    TARGET,

    /**
     * The sender has lost the replies, and gets {@link MessageReply.Outcome#REPLY_LOST}. The target
     * has executed messages with these numbers. They can differ from those of the sender, if its
     * recovery has taken a vote in place of another value that was chosen.
     */
    REPLY
  }

  /**
   * Consecutive messages. Those of one group to another have the numbers 1, 2, 3, and so on.
   *
   * @param senderId the id that the sender had when it sent them. A recovered sender uses the lost
   *     numbers again under its new id.
   * @param first the number of the first lost message
   * @param last the number of the last lost message
   */
  public record Range(
      String sender, int senderId, String target, long first, long last, Side lostBy) {}

  /** Copies the lists. */
  public LostMessages {
    ranges = List.copyOf(ranges);
    uncheckedGroups = List.copyOf(uncheckedGroups);
  }
}
