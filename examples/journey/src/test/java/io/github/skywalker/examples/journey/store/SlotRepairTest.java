package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.SlotMove;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets groups forget the ends of their logs, and repairs their slots, without nodes. */
class SlotRepairTest {

  private static final int KEYS = 40;
  private static final int SEEDS = Integer.getInteger("seeds", 25);

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final List<SlotGroup> groups = new ArrayList<>();

  /** The lengths of all logs after each step, while {@link #isRecording}. */
  private final List<List<Integer>> moments = new ArrayList<>();

  private boolean isRecording = true;

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  private SlotGroup open(List<byte[]> log) throws IOException {
    SlotGroup group = new SlotGroup(Files.createTempDirectory(directory, "group"));
    closer.register(group::close);
    for (byte[] value : log) {
      group.execute(value);
    }
    return group;
  }

  private void found() throws IOException {
    for (int group = 0; group < 3; group++) {
      groups.add(open(List.of()));
    }
    groups.get(0).step(SlotSteps.found(1, 3));
  }

  private SlotPlan plan() {
    return groups.stream()
        .map(SlotGroup::state)
        .filter(Objects::nonNull)
        .map(SlotState::plan)
        .max(Comparator.comparingInt(SlotPlan::number).thenComparing(SlotPlan::isDone))
        .orElseThrow();
  }

  private List<SlotState> states() {
    return groups.stream().limit(plan().names().size()).map(SlotGroup::state).toList();
  }

  private Optional<SlotRepair.Step> repair() {
    return states().contains(null) ? Optional.empty() : SlotRepair.next(plan(), states());
  }

  /** Returns whether the group has taken the step. */
  private boolean step(SlotGroup group, byte[] value) throws IOException {
    boolean isTaken = group.step(value).isEmpty();
    if (isRecording) {
      assertEquals(Optional.empty(), repair(), "a repair without a recovery");
      moments.add(groups.stream().map(each -> each.log.size()).toList());
    }
    return isTaken;
  }

  /** Does the work of the servers until no group changes any more. */
  private void settle() throws IOException {
    for (List<Long> before = List.of(); !before.equals(versions()); ) {
      before = versions();
      announce();
      for (SlotGroup group : groups) {
        move(group);
      }
      Optional<SlotRepair.Step> step = repair();
      if (step.isPresent()) {
        assertEquals("", groups.get(step.get().group()).step(step.get().value()));
      }
    }
  }

  private List<Long> versions() {
    return groups.stream().map(each -> each.state() == null ? -1 : each.state().version()).toList();
  }

  private void announce() throws IOException {
    SlotPlan plan = plan();
    for (int group = 0; group < plan.names().size(); group++) {
      SlotState state = groups.get(group).state();
      if (state == null || (!plan.isDone() && SlotRepair.isReadyFor(state, plan))) {
        step(groups.get(group), SlotSteps.plan(group, plan));
      }
    }
    if (!plan.isDone()
        && states().stream()
            .allMatch(each -> each.plan().number() == plan.number() && each.hasFulfilledPlan())) {
      step(groups.get(0), SlotSteps.plan(0, plan.done()));
    }
  }

  /** Takes one range of slots as far as {@code SlotMover} would. */
  private void move(SlotGroup source) throws IOException {
    SlotState state = source.state();
    if (state == null || (state.outgoing() == null && state.surplus().isEmpty())) {
      return;
    }
    SlotMove move = state.outgoing();
    SlotGroup target =
        groups.get(
            move != null
                ? move.peer()
                : state.plan().rangeOf(state.surplus().nextSetBit(0)).group());
    if (move != null && move.phase() != SlotMove.Phase.RELEASED) {
      step(source, new SlotSteps(state, move).abort());
    } else if (target.state() == null || target.state().plan().number() != state.plan().number()) {
      return;
    } else if (move != null) {
      SlotSteps steps = new SlotSteps(state, move);
      if (move.peer() == state.group() || step(target, steps.adopt())) {
        step(source, steps.purge());
      }
    } else if (!target.state().owned().intersects(state.owned())) {
      copyAndRelease(new Mover(source, target, 0));
    }
  }

  private void copyAndRelease(Mover mover) throws IOException {
    step(mover.source, mover.next());
    mover.steps = new SlotSteps(mover.source.state(), mover.source.state().outgoing());
    if (step(mover.target, mover.steps.open())) {
      while (mover.source.state().outgoing().phase() != SlotMove.Phase.RELEASED) {
        byte[] value = mover.next();
        assertTrue(step(mover.addressee, value));
      }
    }
    mover.end();
  }

  private int ownerOf(int key) {
    int slot = Slots.of(Bytes.of("key" + key));
    int[] owners =
        IntStream.range(0, states().size()).filter(each -> states().get(each).owns(slot)).toArray();
    assertEquals(1, owners.length, "the owners of slot " + slot);
    return owners[0];
  }

  private String run(String command, int key, String rest) throws IOException {
    return groups.get(ownerOf(key)).run(command + " key" + key + rest);
  }

  private void setAll(String value) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      run("SET", key, " " + value);
    }
  }

  private void assertSound(String context) throws IOException {
    assertTrue(plan().isDone(), context);
    int stored = 0;
    for (SlotState state : states()) {
      assertEquals(plan().slotsOf(state.group()), state.served(), context);
      assertEquals(List.of(), state.arriving(), context);
      stored += (int) groups.get(state.group()).replicas[0].database().keyCount();
      groups.get(state.group()).assertEqualReplicas();
    }
    for (int key = 0; key < KEYS; key++) {
      stored -= Integer.parseInt(run("EXISTS", key, ""));
    }
    assertEquals(0, stored, "keys outside the slots of their groups; " + context);
  }

  private void forget(int group, int keptValues) throws IOException {
    isRecording = false;
    groups.set(group, open(groups.get(group).log.subList(0, keptValues)));
  }

  private void assertAll(String value) throws IOException {
    settle();
    assertSound("");
    for (int key = 0; key < KEYS; key++) {
      assertEquals(value, run("GET", key, ""));
    }
  }

  private Mover beginToGrow() throws IOException {
    found();
    setAll("old");
    groups.get(0).step(SlotSteps.request(2));
    announce();
    return new Mover(groups.get(0), groups.get(1), 0);
  }

  @Test
  void aSourceThatHasForgottenItsMovesDoesNotOverwriteTheTarget() throws IOException {
    beginToGrow();
    int planned = groups.get(0).log.size();
    settle();
    for (int key = 0; key < KEYS; key++) {
      if (ownerOf(key) == 1) {
        run("SET", key, " new");
      }
    }
    forget(0, planned);

    SlotGroup source = groups.get(0);
    source.step(source.replicas[0].beginMove(1));
    SlotMove late = source.state().outgoing();
    SlotMove renumbered =
        new SlotMove(1 << 20, late.first(), late.last(), late.peer(), late.phase(), 0);
    assertNotEquals("", groups.get(1).step(new SlotSteps(source.state(), renumbered).open()));

    settle();
    assertSound("");
    for (int key = 0; key < KEYS; key++) {
      assertEquals(ownerOf(key) == 1 ? "new" : "old", run("GET", key, ""));
    }
  }

  @Test
  void aSourceTakesBackTheSlotsWhoseCopyTheTargetHasForgotten() throws IOException {
    Mover mover = beginToGrow();
    mover.until(SlotMove.Phase.RELEASED);
    mover.end();

    forget(1, 1);

    assertAll("old");
  }

  @Test
  void aTargetThatHasForgottenOnlyTheAdoptionKeepsItsCopy() throws IOException {
    Mover mover = beginToGrow();
    mover.until(SlotMove.Phase.SEALED);
    int sealed = groups.get(1).log.size();
    while (groups.get(0).state().outgoing() != null) {
      mover.step();
    }
    mover.end();

    forget(1, sealed);

    assertAll("old");
  }

  @Test
  @Tag("extended")
  void afterAnyLossesEachSlotHasOneOwnerAndIntactGroupsKeepTheirKeys() throws IOException {
    found();
    for (int count : new int[] {2, 3, 2}) {
      setAll("before" + count);
      groups.get(0).step(SlotSteps.request(count));
      settle();
    }
    List<List<byte[]>> logs = groups.stream().map(group -> group.log).toList();
    isRecording = false;

    for (int seed = 0; seed < SEEDS; seed++) {
      closer.close();
      loseAndRepair(logs, seed);
    }
  }

  private void loseAndRepair(List<List<byte[]>> logs, int seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Integer> moment = moments.get(random.nextInt(moments.size()));
    for (int group = 0; group < groups.size(); group++) {
      groups.set(group, open(logs.get(group).subList(0, moment.get(group))));
    }
    int intact = random.nextInt(groups.size());
    List<Integer> safeKeys = new ArrayList<>();
    SlotState survivor = groups.get(intact).state();
    for (int key = 0; key < KEYS && survivor != null; key++) {
      if (survivor.serves(Slots.of(Bytes.of("key" + key)))) {
        groups.get(intact).run("SET key" + key + " last");
        safeKeys.add(key);
      }
    }
    for (int group = 0; group < groups.size(); group++) {
      int reach = random.nextBoolean() ? 8 : Integer.MAX_VALUE;
      int least = Math.max(group == 0 ? 1 : 0, moment.get(group) - reach);
      if (group != intact && least < moment.get(group)) {
        forget(group, random.nextInt(least, moment.get(group) + 1));
      }
    }

    settle();

    assertSound("seed " + seed);
    for (int key : safeKeys) {
      assertEquals("last", run("GET", key, ""), "seed " + seed + ", key " + key);
    }
  }
}
