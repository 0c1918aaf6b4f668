package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The states and outputs of one user's machine after each call, in one group. The first replica
 * that makes a call sets the expected result, and all others are compared with it.
 */
@NullMarked
public final class ReplicaStates {

  public static final String EQUAL_STATES = "equal states";
  public static final String EQUAL_OUTPUTS = "equal outputs";
  public static final String EQUAL_EFFECTS = "equal effects";
  public static final String EQUAL_ANSWERS = "equal answers";

  /** The largest number of commands in a message. */
  static final int MAX_COMMANDS = 100;

  /**
   * The result of a call.
   *
   * @param replica the replica that has made the call first
   * @param digest the digest of the state after the call; null if the machine has none
   */
  record Result(
      MachineCall call,
      ReplicaName replica,
      List<@Nullable Object> outputs,
      CallEffects effects,
      byte @Nullable [] digest) {}

  /** Null in a static group. */
  @Nullable String groupName;

  private final int group;
  private final Judge judge;
  private final CommandText text;
  private final Releases releases;
  private final Consumer<Result> onFirstCall;
  private final TreeMap<Long, Result> results = new TreeMap<>();

  /** The answers of the nodes, by the {@link MachineCall#order} of the last call before them. */
  private final Map<Long, List<Answer>> answers = new HashMap<>();

  /** The replica that was created first, and the digest of its state. */
  private @Nullable Result initial;

  private long wakeUps;

  /** The last instance after which the machine had a timer; -1 if it never had one. */
  private long lastWithTimer = -1;

  /** The last instance after which the machine had no timer; -1 if it always had one. */
  private long lastWithoutTimer = -1;

  ReplicaStates(
      int group, Judge judge, CommandText text, Releases releases, Consumer<Result> onFirstCall) {
    this.onFirstCall = onFirstCall;
    this.releases = releases;
    this.group = group;
    this.judge = judge;
    this.text = text;
  }

  /** Returns new states of the same machine, for calls that no node has made. */
  ReplicaStates branch() {
    return new ReplicaStates(group, judge, text, releases, _ -> {});
  }

  /** The state of a new machine, as the result of a call without commands at instance 0. */
  Result initial() {
    return Objects.requireNonNull(initial);
  }

  Releases releases() {
    return releases;
  }

  /** All calls so far, in order. */
  List<Result> results() {
    return new ArrayList<>(results.values());
  }

  /** Adds the numbers of events and executed messages. */
  void count(Figures figures) {
    for (Result each : results.values()) {
      figures.add(
          Experiment.EVENTS,
          each.effects().kept().stream().filter(effect -> !effect.isMessage()).count());
      figures.add(
          Experiment.MESSAGES,
          each.call().commands().stream().filter(command -> command.sender().isPresent()).count());
    }
  }

  /** The instance of the last call on any replica; 0 if there was none. */
  public long lastInstance() {
    return results.isEmpty() ? 0 : results.lastEntry().getValue().call().instance();
  }

  /** Notes whether a replica that contains the calls up to an instance asks for a wake-up. */
  void noteTimer(long instance, boolean isSet) {
    if (isSet) {
      lastWithTimer = Math.max(lastWithTimer, instance);
    } else {
      lastWithoutTimer = Math.max(lastWithoutTimer, instance);
    }
  }

  /** Whether the newest state asks for a wake-up. */
  boolean hasTimer() {
    return lastWithTimer > lastWithoutTimer;
  }

  /** Returns the calls up to the last state that asked for a wake-up; null if none did. */
  @Nullable List<Result> resultsUpToLastTimer() {
    return lastWithTimer < 0
        ? null
        : List.copyOf(results.headMap(2 * lastWithTimer + 1, true).values());
  }

  long wakeUps() {
    return wakeUps;
  }

  /** Whether a call is the last one of an instance in which the machine was woken. */
  boolean endsInstanceWithWakeUp(MachineCall call) {
    return call.isWakeUp()
        ? !results.containsKey(call.order() + 1)
        : results.containsKey(call.order() - 1);
  }

  /** Returns the digest of a machine; null if it has none. */
  public static byte @Nullable [] digestOf(StateMachine machine) throws Exception {
    Optional<StateDigest> state = machine.stateDigest();
    if (state.isEmpty()) {
      return null;
    }
    try (StateDigest captured = state.get()) {
      return captured.compute().clone();
    }
  }

  /** Checks the state of a new machine. */
  void created(ReplicaName replica, byte @Nullable [] digest) {
    if (initial == null) {
      initial =
          new Result(
              new MachineCall(group, 0, Instant.EPOCH, false, List.of(), 0),
              replica,
              List.of(),
              CallEffects.withoutNode(),
              digest);
    }
    compareStates(initial, replica, digest, "before the first command", "");
  }

  /** Checks the result of a call. */
  void called(
      ReplicaName replica,
      MachineCall call,
      List<@Nullable Object> outputs,
      CallEffects effects,
      byte @Nullable [] digest) {
    Result expected = results.get(call.order());
    if (expected == null) {
      Result first = new Result(call, replica, outputs, effects, digest);
      results.put(call.order(), first);
      onFirstCall.accept(first);
      wakeUps += call.isWakeUp() ? 1 : 0;
      return;
    }
    for (int i = 0; i < outputs.size(); i++) {
      if (!areEqual(expected.outputs().get(i), outputs.get(i))) {
        judge.fail(
            EQUAL_OUTPUTS,
            "%s%s",
            difference(
                replica + " returns another output than " + expected.replica() + after(call),
                text.of(call.commands().get(i)),
                expected.replica(),
                text.ofOutput(expected.outputs().get(i)),
                replica,
                text.ofOutput(outputs.get(i))),
            releases.explainDifference(call, expected.replica(), replica));
        return;
      }
    }
    compareEffects(expected, replica, effects.kept());
    compareStates(
        expected,
        replica,
        digest,
        after(call).strip(),
        releases.explainDifference(call, expected.replica(), replica));
  }

  /**
   * Checks the state of a machine that contains all calls up to an instance.
   *
   * @param when the end of the first line of the message, if the state is wrong
   * @param advice further lines of that message
   */
  void loaded(
      ReplicaName replica, long instance, byte @Nullable [] digest, String when, String advice) {
    Map.Entry<Long, Result> last = results.floorEntry(2 * instance + 1);
    Result expected = last == null ? initial : last.getValue();
    if (expected != null) {
      compareStates(expected, replica, digest, when, advice);
    }
  }

  /** Notes the answer of a node, for the {@link SecondRun}. */
  void answered(Answer answer) {
    Long last = results.floorKey(2 * answer.instance() + 1);
    answers.computeIfAbsent(last == null ? 0 : last, order -> new ArrayList<>()).add(answer);
  }

  /** Returns the answers that nodes have given after a call, or before the first one for 0. */
  List<Answer> answersAfter(long order) {
    return answers.getOrDefault(order, List.of());
  }

  /** Compares the answer of a node with that of another machine in the same state. */
  void compareAnswers(Answer first, Answer again) {
    String question = "\n  question: " + text.ofOutput(first.question());
    if (!Arrays.equals(first.bytes(), first.original())) {
      judge.fail(
          EQUAL_ANSWERS,
          "%s has changed the array of an answer after query has returned%s",
          first.replica(),
          question);
    } else if (!first.agreesWith(again)) {
      judge.fail(
          EQUAL_ANSWERS,
          "%s gives another answer than %s%s%s\n  %s: %s\n  %s: %s",
          first.replica(),
          again.replica(),
          at(first.instance()),
          question,
          first.replica(),
          first.text(text),
          again.replica(),
          again.text(text));
    }
  }

  private String after(MachineCall call) {
    return at(call.instance());
  }

  private String at(long instance) {
    return " at instance " + instance + (group == 0 ? "" : " of group " + group);
  }

  private void compareEffects(
      Result expected, ReplicaName replica, List<CallEffects.Effect> effects) {
    List<CallEffects.Effect> first = expected.effects().kept();
    int at = Arrays.mismatch(first.toArray(), effects.toArray());
    if (at >= 0) {
      MachineCall call = expected.call();
      judge.fail(
          EQUAL_EFFECTS,
          "%s%s",
          difference(
              replica + " has other events or messages than " + expected.replica() + after(call),
              text.of(call, MAX_COMMANDS),
              expected.replica(),
              textAt(first, at),
              replica,
              textAt(effects, at)),
          releases.explainEffects(call, expected.replica(), replica));
    }
  }

  private static String textAt(List<CallEffects.Effect> effects, int index) {
    return index < effects.size() ? effects.get(index).toString() : "no further event or message";
  }

  private void compareStates(
      Result expected, ReplicaName replica, byte @Nullable [] digest, String when, String advice) {
    if (!Arrays.equals(expected.digest(), digest)) {
      judge.fail(
          EQUAL_STATES,
          "%s%s",
          difference(
              replica + " has another state than " + expected.replica() + " " + when,
              text.of(expected.call(), MAX_COMMANDS),
              expected.replica(),
              text.ofDigest(expected.digest()),
              replica,
              text.ofDigest(digest)),
          advice);
    }
  }

  private static String difference(
      String sentence,
      String command,
      ReplicaName one,
      String ofOne,
      ReplicaName other,
      String ofOther) {
    return sentence
        + ("\n  command: " + command)
        + ("\n  " + one + ": " + ofOne)
        + ("\n  " + other + ": " + ofOther);
  }

  /**
   * Compares outputs with {@code equals}, and the elements of arrays and lists one by one. Objects
   * of a class without this method are equal if their classes are.
   */
  static boolean areEqual(@Nullable Object one, @Nullable Object other) {
    if (Objects.deepEquals(one, other)) {
      return true;
    }
    if (one == null || other == null) {
      return false;
    }
    if (one instanceof List<?> ones && other instanceof List<?> others) {
      return ones.size() == others.size()
          && IntStream.range(0, ones.size()).allMatch(i -> areEqual(ones.get(i), others.get(i)));
    }
    return one.getClass() == other.getClass() && !one.getClass().isArray() && !hasEquals(one);
  }

  private static boolean hasEquals(Object object) {
    try {
      Method equals = object.getClass().getMethod("equals", Object.class);
      return equals.getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
