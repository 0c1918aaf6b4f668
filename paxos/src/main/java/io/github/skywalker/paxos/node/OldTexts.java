package io.github.skywalker.paxos.node;

import com.google.protobuf.Message;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.proto.ResultField;
import io.github.skywalker.util.Labeling;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.WireText;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Converts the sentences from nodes of version 0.6.0 when they arrive. They have numbers in place
 * of labels, and exceptions in the form of {@link WireText}. Thread: any.
 */
record OldTexts(IntPredicate isOld, Labels labels) {

  /** The fields of messages and of rows that hold sentences. Others can hold names of users. */
  private static final Set<String> SENTENCES =
      Set.of(
          "detail",
          "reason",
          "refusal",
          "text",
          "problem",
          "warning",
          "warnings",
          "obstacle",
          "note",
          "halted",
          "failed");

  Envelope read(int node, Envelope message) {
    boolean hasTexts =
        switch (message.getMessageCase()) {
          case CONTROL_ANSWER, UPGRADE_ANSWER, CHANGE_REFUSED -> true;
          // The detail of a failure is the exception itself.
          case MACHINES_TOLD -> message.getMachinesTold().getState() != MachinesTold.State.FAILED;
          case REPLIES ->
              isOld.test(node)
                  && message.getReplies().getRepliesList().stream()
                      .anyMatch(reply -> !reply.getDetail().isEmpty());
          default -> false;
        };
    return hasTexts && isOld.test(node) ? (Envelope) convert("", message) : message;
  }

  private Object convert(String name, Object value) {
    if (value instanceof String text) {
      String quoted = WireText.read(text);
      return SENTENCES.contains(name) ? Labeling.apply(labels, quoted) : quoted;
    } else if (value instanceof List<?> list) {
      return list.stream().map(each -> convert(name, each)).toList();
    } else if (value instanceof Message message) {
      Message.Builder copy = message.toBuilder();
      for (var each : message.getAllFields().entrySet()) {
        String field =
            message instanceof ResultField cell ? cell.getName() : each.getKey().getName();
        copy.setField(each.getKey(), convert(field, each.getValue()));
      }
      return copy.build();
    }
    return value;
  }
}
