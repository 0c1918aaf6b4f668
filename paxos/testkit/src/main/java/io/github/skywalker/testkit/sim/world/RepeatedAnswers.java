package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers promises and votes, to repeat them when their receiver sends a similar request: a
 * promise when it prepares another ballot, and a vote when it proposes again for the same instance.
 */
final class RepeatedAnswers {

  private static final int MAX_REMEMBERED = 16;

  /** An answer, and the connection that carried it. */
  record Answer(SimConnection connection, Envelope message) {}

  private final Map<String, ArrayDeque<Answer>> answers = new TreeMap<>();

  /** Remembers a message if it is a promise or a vote. */
  void remember(SimConnection connection, Envelope message) {
    if (message.hasPromise() || message.hasAccepted()) {
      ArrayDeque<Answer> remembered =
          answers.computeIfAbsent(
              key(connection.from().id(), connection.toNode(), message), key -> new ArrayDeque<>());
      remembered.add(new Answer(connection, message));
      if (remembered.size() > MAX_REMEMBERED) {
        remembered.remove();
      }
    }
  }

  /** Returns the earlier answers to repeat when this request is sent. */
  List<Answer> of(SimConnection connection, Envelope question) {
    ArrayDeque<Answer> remembered =
        answers.get(key(connection.toNode(), connection.from().id(), question));
    List<Answer> fitting = new ArrayList<>();
    if (remembered != null) {
      for (Answer answer : remembered) {
        if (fits(question, answer.message())) {
          fitting.add(answer);
        }
      }
    }
    return fitting;
  }

  /** Returns whether the sender of the question could mistake an old answer for a new one. */
  private static boolean fits(Envelope question, Envelope answer) {
    return (question.hasPrepare() && answer.hasPromise())
        || (question.hasAccept()
            && answer.hasAccepted()
            && question.getAccept().getInstance() == answer.getAccepted().getInstance());
  }

  private static String key(int from, int to, Envelope message) {
    return from + ">" + to + "/" + message.getGroup();
  }
}
