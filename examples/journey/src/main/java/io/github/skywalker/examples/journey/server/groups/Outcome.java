package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;

/** The result of the commands that a client has added to a proposal. */
public sealed interface Outcome {

  /** Returns the reply to one of the commands. */
  EncodedReply reply(int index);

  /** The size of the replies to all these commands. */
  int bytes();

  /**
   * The database has executed the proposal.
   *
   * @param replies the replies to all commands of the proposal
   * @param first the index of the first command of this client
   * @param count the number of its commands
   */
  record Executed(Replies replies, int first, int count) implements Outcome {
    @Override
    public int bytes() {
      return count == 0 || replies.isAborted()
          ? 0
          : replies.end(first + count - 1) - replies.start(first);
    }

    @Override
    public EncodedReply reply(int index) {
      return EncodedReply.of(replies, first + index);
    }

    /** Returns the replies from one command up to another, which is excluded. */
    public EncodedReply replies(int from, int to) {
      return new EncodedReply(
          replies.bytes(), replies.start(first + from), replies.start(first + to));
    }
  }

  /** An error for the whole proposal. */
  record Single(EncodedReply only) implements Outcome {
    @Override
    public int bytes() {
      return only.length();
    }

    @Override
    public EncodedReply reply(int index) {
      return only;
    }
  }

  static Outcome error(String text) {
    return new Single(EncodedReply.of(Reply.error(text)));
  }

  static Outcome of(Replies replies, int first, int count) {
    String refusal = replies.refusal();
    return refusal == null ? new Executed(replies, first, count) : error(refusal);
  }

  /** Interprets the result of a proposal for the client whose commands begin at an index. */
  static Outcome of(String group, ProposeResult result, int first, int count) {
    if (result.status() != Status.OK) {
      return error(GroupErrors.ofProposal(group, result));
    }
    if (result.output() instanceof Replies replies) {
      return of(replies, first, count);
    }
    return error(
        "UNKNOWN "
            + group
            + " has executed the command, but this node has loaded a checkpoint and lacks the"
            + " reply");
  }
}
