package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Json;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.node.Sequence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Senders with many proposals in flight, and the check that these are executed in order, at most
 * once, and as their fates say.
 *
 * <p>Two senders propose sequences of up to 48 appends without waiting for the results. A quarter
 * of the sequences have timeouts of at most 40 ms, so that cancellations race with executions.
 * Proposals with the fate {@code APPLIED} must be present, and their callbacks in order. Those with
 * the fate {@code NEVER} must be absent.
 *
 * <p>Thread: any.
 */
final class Sequences {
  private static final int SENDERS = 2;
  private static final int MAX_LENGTH = 48;
  private static final int MAX_PAUSE_MILLIS = 10;
  private static final int REST_MILLIS = 100;

  /** One of four sequences has at most this timeout, so that cancellations race with executions. */
  private static final int SHORT_TIMEOUT_MILLIS = 40;

  /** A sequence that was sent. It has no outcomes if its process has not answered. */
  private record Sent(int group, String key, List<Sequence.Outcome> outcomes) {}

  private final RunSettings settings;
  private final Operator operator;
  private final Results results;
  private final AtomicInteger keys = new AtomicInteger();
  private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();

  Sequences(RunSettings settings, Operator operator, Results results) {
    this.settings = settings;
    this.operator = operator;
    this.results = results;
  }

  List<Background.Activity> senders() {
    List<Background.Activity> senders = new ArrayList<>();
    for (int i = 1; i <= SENDERS; i++) {
      Random random = new Random(settings.seed() * 1000 - i);
      senders.add(() -> send(random));
    }
    return senders;
  }

  private void send(Random random) throws IOException, InterruptedException {
    Thread.sleep(REST_MILLIS);
    int group = random.nextInt(settings.groups());
    int timeout =
        random.nextInt(4) == 0
            ? 1 + random.nextInt(SHORT_TIMEOUT_MILLIS)
            : 2 * settings.leaseMillis();
    Sequence sequence =
        new Sequence(
            "sequence-" + keys.incrementAndGet(),
            2 + random.nextInt(MAX_LENGTH - 1),
            random.nextInt(MAX_PAUSE_MILLIS),
            timeout);
    List<Sequence.Outcome> outcomes = List.of();
    try {
      String answer =
          operator.ask(
              operator.anyNode(random),
              Operator.withAnyRoute(NodeRequest.sequence(group, sequence), random));
      outcomes = List.of(Json.GSON.fromJson(answer, Sequence.Outcome[].class));
    } finally {
      sent.add(new Sent(group, sequence.key(), outcomes));
    }
  }

  /** Reads the keys of all sequences, and records the errors. */
  void check() throws IOException, InterruptedException {
    Map<Step.Type, Integer> fates = new EnumMap<>(Step.Type.class);
    for (Sent each : sent) {
      String value = operator.read(each.group(), each.key());
      for (String error : errors(each.outcomes(), value)) {
        results.wrong(each.key() + " in group " + each.group() + " is \"" + value + "\": " + error);
      }
      each.outcomes().forEach(outcome -> fates.merge(outcome.type(), 1, Integer::sum));
    }
    if (!fates.containsKey(Step.Type.OK)) {
      results.wrong("no proposal of a sequence was acknowledged");
    }
    results.note(
        String.format(
            Locale.ROOT,
            "%d sequences checked: %d proposals applied, %d never applied, %d unknown",
            sent.size(),
            fates.getOrDefault(Step.Type.OK, 0),
            fates.getOrDefault(Step.Type.FAIL, 0),
            fates.getOrDefault(Step.Type.INFO, 0)));
  }

  /**
   * Returns a sentence for each kind of error in one sequence.
   *
   * @param outcomes the outcomes in the order of the callbacks
   * @param value the final value of the key
   */
  static List<String> errors(List<Sequence.Outcome> outcomes, String value) {
    List<Integer> executed =
        value.isEmpty()
            ? List.of()
            : Stream.of(value.split(" ", -1)).map(Integer::valueOf).toList();
    List<Integer> once = executed.stream().distinct().toList();
    List<Integer> applied = numbers(outcomes, Step.Type.OK);
    List<Integer> lost = applied.stream().filter(number -> !once.contains(number)).toList();
    List<Integer> denied =
        numbers(outcomes, Step.Type.FAIL).stream().filter(once::contains).toList();
    List<String> errors = new ArrayList<>();
    if (once.size() < executed.size()) {
      errors.add("a proposal was executed twice");
    }
    if (!isSorted(once)) {
      errors.add("the proposals were executed out of order");
    }
    if (!isSorted(applied)) {
      errors.add("the callbacks were called out of order: " + applied);
    }
    if (!lost.isEmpty()) {
      errors.add(lost + " had the fate APPLIED, but are missing");
    }
    if (!denied.isEmpty()) {
      errors.add(denied + " had the fate NEVER, but were executed");
    }
    return errors;
  }

  private static List<Integer> numbers(List<Sequence.Outcome> outcomes, Step.Type type) {
    return outcomes.stream()
        .filter(outcome -> outcome.type() == type)
        .map(Sequence.Outcome::number)
        .toList();
  }

  private static boolean isSorted(List<Integer> numbers) {
    return numbers.equals(numbers.stream().sorted().toList());
  }
}
