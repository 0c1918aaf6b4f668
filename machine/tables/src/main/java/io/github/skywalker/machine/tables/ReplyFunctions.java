package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.MessageReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes each reply to the function that a machine has declared for it. Thread: apply loop. */
final class ReplyFunctions {
  private final String machine;
  private final List<Messages<?>> typed = new ArrayList<>(0);

  /** Takes the replies to the messages without a key. */
  private @Nullable Consumer<MessageReply> untyped;

  ReplyFunctions(String machine) {
    this.machine = machine;
  }

  void setUntyped(Consumer<MessageReply> function) {
    checkState(untyped == null, "%s has two functions for replies", machine);
    untyped = function;
  }

  /** The machine's own shards may have any name, so their messages exclude all others. */
  void add(Messages<?> added) {
    for (Messages<?> other : typed) {
      checkArgument(
          other.type != added.type
              || (other.shards != null
                  && added.shards != null
                  && !Objects.equals(other.shards, added.shards)),
          "%s declares the messages %s twice. Declare them once, or with two names of shards",
          machine,
          added.type.getName());
    }
    typed.add(added);
  }

  boolean hasMessages() {
    return !typed.isEmpty();
  }

  void take(MessageReply reply) {
    if (reply.keys().isEmpty()) {
      if (untyped != null) {
        untyped.accept(reply);
      }
      return;
    }
    IOException undecodable = null;
    for (Messages<?> messages : typed) {
      try {
        if (messages.take(reply)) {
          return;
        }
      } catch (IOException ofOtherService) {
        undecodable = ofOtherService;
      }
    }
    throw new IllegalStateException(
        String.format(
            "A reply of \"%s\" has arrived, and %s does not declare the messages of its command."
                + " Start the node with a release that declares them",
            reply.target(), machine),
        undecodable);
  }
}
