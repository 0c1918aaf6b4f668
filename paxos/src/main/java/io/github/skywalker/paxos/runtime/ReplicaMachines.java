package io.github.skywalker.paxos.runtime;

import com.google.common.collect.MapMaker;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.MachineSource;
import io.github.skywalker.machine.RequestMeter;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the machine objects of one replica. A machine in memory that has a {@link
 * MachineSupplier} is replaced by a new one whenever its state begins anew. Any other object serves
 * one replica at a time, and executes no log on top of an earlier state. Rule H19.
 *
 * <p>The options keep the first object of a supplier for as long as the replica is open. So that
 * object gets no state, unless it can release the state when it is closed.
 *
 * <p>Thread: any.
 */
public final class ReplicaMachines implements MachineSource {
  /** Most groups have only this machine, and share the list. */
  private static final List<Integer> USUAL = List.of(StateMachine.FIRST_USER_MACHINE_ID);

  /** Follows the name of a machine for which {@link #hasForeignState} holds. */
  public static final String SHARED_STATE =
      " is new, but has the state of another machine. Machines must not share their state, for"
          + " example in a static field or an injected map. Let each one create its own"
          + " collections";

  /**
   * A replica, across the restarts of its node.
   *
   * @param node equal for all starts of a node with the same data directory
   */
  private record Place(Object node, int group) {}

  private record Use(Place place, boolean isOpen, boolean hasState) {}

  /**
   * The last uses of the program's objects on all nodes of this JVM, by the identity of the object
   * and {@link #keyOf}. Guarded by itself.
   */
  private static final Map<StateMachine, Map<Object, Use>> USES =
      new MapMaker().weakKeys().makeMap();

  private final GroupOptions options;
  private final MachineLife life;
  private final Object node;
  private final SharedStates sharing;
  private final Labels labels;
  private final RequestMeter meter;

  /** In the order of the options. Guarded by this object. */
  private List<StateMachine> present;

  /** The ids of the present machines that have a state. Guarded by this object. */
  private List<Integer> used = List.of();

  /** The ids of the machines that have had a state. Thread: apply loop. */
  private List<Integer> checked = List.of();

  /** Null until {@link #attach}, and if no object can share its state. */
  private volatile SharedStates.@Nullable Runner runner;

  ReplicaMachines(
      GroupOptions options,
      MachineLife life,
      Object node,
      SharedStates sharing,
      Labels labels,
      RequestMeter meter) {
    this.meter = meter;
    this.options = options;
    this.life = life;
    this.node = node;
    this.sharing = sharing;
    this.labels = labels;
    this.present = options.machines();
  }

  /** Names the parts that call the machines. Call it before {@link #begin}. */
  public void attach(Lanes.Lane lane, Applier applier) {
    runner = ownObjects().findAny().isPresent() ? new SharedStates.Runner(lane, applier) : null;
  }

  /** Returns the objects of the program whose state in memory must belong to this replica alone. */
  private Stream<StateMachine> ownObjects() {
    return options.machines().stream()
        .filter(each -> options.supplierOf(each.machineId()).isEmpty() && !each.storesOwnState())
        .filter(each -> each.machineScope() == MachineScope.REPLICA)
        .filter(_ -> options.id() != Catalog.GROUP && !NoMachine.isIn(options));
  }

  @Override
  public RequestMeter meter() {
    return meter;
  }

  @Override
  public long historyMillis() {
    return options.historyTime().toMillis();
  }

  MachineLife life() {
    return life;
  }

  /** Returns whether the node can create all machines of some options again by itself. */
  public static boolean canRenew(GroupOptions options) {
    return options.machines().stream().allMatch(each -> isRenewable(options, each));
  }

  /** Returns false if a machine declares that it has no state, or has no field at all. */
  private static boolean canHaveState(StateMachine machine) {
    return machine.machineScope() != MachineScope.STATELESS
        && Stream.<Class<?>>iterate(machine.getClass(), Objects::nonNull, Class::getSuperclass)
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
  }

  private static boolean isRenewable(GroupOptions options, StateMachine machine) {
    return options.supplierOf(machine.machineId()).isPresent() && !machine.storesOwnState();
  }

  /** No call or capture may use the former machines. */
  @Override
  public List<StateMachine> machines() {
    for (StateMachine machine : present()) {
      var _ = forCheckpoint(machine);
    }
    closeReplaced();
    return present();
  }

  private synchronized List<StateMachine> present() {
    return present;
  }

  /** The first object has no state. A {@link CloseableMachine} frees its memory when it closes. */
  @Override
  public StateMachine release(StateMachine former) {
    if (!isRenewable(options, former) || former instanceof CloseableMachine) {
      return former;
    }
    StateMachine first =
        options.machines().stream()
            .filter(each -> each.machineId() == former.machineId())
            .findFirst()
            .orElseThrow();
    if (first instanceof CloseableMachine) {
      return former;
    }
    put(first);
    return first;
  }

  private synchronized void put(StateMachine next) {
    int id = next.machineId();
    present = present.stream().map(each -> each.machineId() == id ? next : each).toList();
    used = SmallLists.without(used, id);
  }

  @Override
  public StateMachine forCheckpoint(StateMachine former) {
    if (!isRenewable(options, former) || isUnused(former)) {
      return former;
    }
    StateMachine next = create(former);
    life.replace(former, next);
    put(next);
    return next;
  }

  private synchronized boolean isUnused(StateMachine machine) {
    return !used.contains(machine.machineId())
        && (machine instanceof CloseableMachine || !isFirst(machine));
  }

  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  private boolean isFirst(StateMachine machine) {
    return options.machines().stream().anyMatch(first -> first == machine);
  }

  private StateMachine create(StateMachine former) {
    StateMachine next;
    try {
      next = options.supplierOf(former.machineId()).orElseThrow().create();
    } catch (Exception failed) {
      throw new IllegalStateException(
          nameOf(former) + " cannot be created: " + ExceptionText.quote(failed), failed);
    }
    requireNew(next, former);
    return next;
  }

  /** Throws unless a supplier has returned a new object for the same machine as before. */
  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  public void requireNew(@Nullable StateMachine next, StateMachine former) {
    if (next == null || next.machineId() != former.machineId()) {
      throw new IllegalStateException(
          nameOf(former) + " has a factory that returns null or another machineId");
    } else if ((next == former || isFirst(next)) && canHaveState(next)) {
      throw new IllegalStateException(
          nameOf(former)
              + " has a factory that returns the same object again. Create a new one in each call");
    }
  }

  private String nameOf(StateMachine machine) {
    return String.format(
        "Machine %s of group %s (%s)",
        machine.machineId(), labels.ofGroup(options.id()), machine.getClass().getName());
  }

  /**
   * Throws if an object of the program holds a state that does not belong to this start.
   *
   * @param loads whether the machine with an id loads a checkpoint before it executes
   */
  public void begin(IntPredicate loads) throws IOException {
    for (StateMachine machine : present()) {
      if (sharesState(machine, false, !loads.test(machine.machineId()))) {
        throw new IOException(nameOf(machine) + SHARED_STATE);
      }
    }
    for (StateMachine machine : objects().toList()) {
      synchronized (USES) {
        Use last = lastUse(machine);
        String problem = last == null ? null : whyNot(machine, last, loads);
        if (problem != null) {
          throw new IOException(
              nameOf(machine)
                  + problem
                  + ". Pass a factory, as in group.machine(Counting::new), or declare the sharing"
                  + " with StateMachine.machineScope");
        }
        note(machine, true, last != null && last.hasState());
        checked = last != null && last.hasState() ? with(checked, machine.machineId()) : checked;
      }
    }
    SharedStates.Runner own = runner;
    for (StateMachine machine : ownObjects().toList()) {
      if (own != null && !checked.contains(machine.machineId())) {
        sharing.opened(
            machine, own, () -> own.applier().refuseState(nameOf(machine) + SHARED_STATE));
      }
    }
  }

  private @Nullable String whyNot(StateMachine machine, Use last, IntPredicate loads) {
    boolean fits =
        !last.hasState()
            || (machine.storesOwnState()
                ? last.place().group() == options.id()
                : loads.test(machine.machineId()));
    if (!last.place().equals(place())) {
      return fits && !last.isOpen() ? null : " was given to another replica before";
    }
    return fits ? null : " has executed this log before, and would execute it twice";
  }

  /** Returns whether a machine that has neither executed nor loaded anything has a used state. */
  public boolean hasForeignState(StateMachine machine) {
    return sharesState(machine, false, true);
  }

  private boolean sharesState(StateMachine machine, boolean isUse, boolean replays) {
    return isRenewable(options, machine)
        && sharing.isShared(
            machine,
            options.supplierOf(machine.machineId()).orElseThrow(),
            options.id(),
            isUse,
            replays);
  }

  /** Returns the objects whose uses count. A {@link CloseableMachine} has only one anyway. */
  private Stream<StateMachine> objects() {
    return options.machines().stream()
        .filter(each -> !(each instanceof CloseableMachine) && !isRenewable(options, each))
        .filter(ReplicaMachines::canHaveState);
  }

  private Place place() {
    return new Place(node, options.id());
  }

  /** Only a machine that separates its state by group has several uses. */
  private Object keyOf(StateMachine machine) {
    return machine.machineScope() == MachineScope.REPLICA ? MachineScope.REPLICA : place();
  }

  private @Nullable Use lastUse(StateMachine machine) {
    return USES.getOrDefault(machine, Map.of()).get(keyOf(machine));
  }

  private void note(StateMachine machine, boolean isOpen, boolean hasState) {
    USES.computeIfAbsent(machine, first -> new HashMap<>(2))
        .put(keyOf(machine), new Use(place(), isOpen, hasState));
  }

  /** Notes a state or the end of the use, if this replica has begun that use. */
  private void change(StateMachine machine, boolean isOpen) {
    synchronized (USES) {
      Use last = lastUse(machine);
      if (last != null && last.place().equals(place()) && last.isOpen()) {
        note(machine, isOpen, isOpen || last.hasState());
      }
    }
  }

  @Override
  public void used(int machine) {
    if (!checked.contains(machine)) { // Another group may have executed since the start.
      for (StateMachine each : present()) {
        if (each.machineId() == machine && (sharesState(each, true, false) || hasChanged(each))) {
          throw new IllegalStateException(nameOf(each) + SHARED_STATE);
        }
      }
      checked = with(checked, machine);
    }
    synchronized (this) {
      if (options.supplierOf(machine).isPresent() && !used.contains(machine)) {
        used = with(used, machine);
      }
    }
    objects().filter(each -> each.machineId() == machine).forEach(each -> change(each, true));
  }

  private boolean hasChanged(StateMachine machine) {
    SharedStates.Runner own = runner;
    return own != null
        && ownObjects().anyMatch(each -> each.machineId() == machine.machineId())
        && sharing.hasChanged(machine, own);
  }

  private static List<Integer> with(List<Integer> ids, int id) {
    return ids.isEmpty() && USUAL.contains(id) ? USUAL : SmallLists.with(ids, id);
  }

  /** Notes that the replica uses its machines no more. */
  void end() {
    objects().forEach(each -> change(each, false));
    ownObjects().forEach(sharing::ended);
  }

  @Override
  public void closeReplaced() {
    life.closeReplaced();
  }

  @Override
  public Optional<MachineSupplier> supplierOf(int machine) {
    return options.supplierOf(machine);
  }
}
