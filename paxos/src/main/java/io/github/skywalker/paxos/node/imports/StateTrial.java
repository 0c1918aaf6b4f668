package io.github.skywalker.paxos.node.imports;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.TypeDescription;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.LoadedFiles;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a staged state into machines that belong to no replica. Thread: the loop of imports. */
final class StateTrial {
  private static final Logger log = LoggerFactory.getLogger(StateTrial.class);

  /** The id that a group type gets for the machines of a trial. The catalog never uses it. */
  private static final int NO_GROUP = Integer.MAX_VALUE;

  /** Thrown if the machines cannot begin with the state. Other nodes would fare no better. */
  static final class UnfitException extends IOException {
    private static final long serialVersionUID = 1L;

    UnfitException(String message) {
      super(message);
    }
  }

  private final NodeResources resources;
  private final ImportHeap heap;

  /** Names the group in the heap. */
  private final String key;

  private final Collection<Group> open;
  private final StagedState state;
  private final List<Item> files;
  private final Map<Integer, Integer> versions = new TreeMap<>();
  private final Map<Integer, ByteString> descriptions = new TreeMap<>();
  private final LoadedFiles.Builder loaded = LoadedFiles.newBuilder();
  private boolean isEmpty = true;

  StateTrial(
      NodeResources resources,
      ImportHeap heap,
      String key,
      Collection<Group> open,
      StagedState state,
      List<Item> files) {
    this.resources = resources;
    this.heap = heap;
    this.key = key;
    this.open = open;
    this.state = state;
    this.files = files;
  }

  Map<Integer, Integer> versions() {
    return versions;
  }

  /** The compressed descriptions of the types of these machines. */
  Map<Integer, ByteString> descriptions() {
    return descriptions;
  }

  /** Whether each machine is known to have found nothing in the files. */
  boolean isEmpty() {
    return isEmpty;
  }

  LoadedFiles loaded() {
    return loaded.build();
  }

  /** Returns the supplier of a second object for each machine of a static group. */
  static List<MachineSupplier> suppliersOf(GroupOptions group) throws UnfitException {
    List<MachineSupplier> suppliers = new ArrayList<>();
    Iterator<MachineSupplier> given = group.trialMachines().iterator();
    for (StateMachine machine : group.machines()) {
      MachineSupplier own = group.supplierOf(machine.machineId()).orElse(null);
      if (own == null && !given.hasNext()) {
        throw new UnfitException(
            nameOf(machine)
                + " has no factory, so the state cannot be tried. Pass one to"
                + " GroupOptions.Builder.machine, or to trialMachine");
      }
      suppliers.add(own != null ? own : given.next());
    }
    return suppliers;
  }

  /** Tries the state with second machines of a static group. */
  void run(GroupOptions group) throws IOException {
    List<MachineSupplier> suppliers = suppliersOf(group);
    List<StateMachine> machines = new ArrayList<>();
    deleteScratch();
    try {
      guarded(() -> {
        for (int i = 0; i < suppliers.size(); i++) {
          StateMachine running = group.machines().get(i);
          machines.add(second(running, suppliers.get(i)));
          if (machines.get(i).machineId() != running.machineId()) {
            throw new UnfitException(
                nameOf(running) + " has a factory that returns another machineId");
          }
        }
        load(machines);
      });
    } finally {
      close(machines);
      deleteScratch();
    }
    requireUnchanged();
  }

  private StateMachine second(StateMachine running, MachineSupplier supplier) throws Exception {
    if (!running.storesOwnState()) {
      return supplier.create();
    }
    Path scratch = GroupCheckpoints.machineDirectory(state.scratch(), running.machineId());
    state.disk().createDirectories(scratch);
    return supplier
        .createIn(scratch)
        .orElseThrow(() ->
            new UnfitException(
                nameOf(running)
                    + " stores its own state, so its factory needs MachineSupplier.createIn"
                    + " for the trial"));
  }

  private void deleteScratch() throws IOException {
    DurableFiles.deleteTreeIfExists(state.disk(), state.scratch());
  }

  /** Tries the state with the machines that a type creates for a group that never exists. */
  void run(GroupType type) throws IOException {
    GroupOptions.Builder group = GroupOptions.builder(NO_GROUP);
    try {
      guarded(() -> {
        type.removed(NO_GROUP); // An earlier process may have ended during a trial.
        type.configure(group);
        load(group.build().machines());
      });
    } finally {
      close(group.machines());
      guarded(() -> type.removed(NO_GROUP));
      deleteScratch();
    }
    requireUnchanged();
  }

  private void close(List<StateMachine> machines) {
    MachineLife.discard(NO_GROUP, machines, resources.labels());
  }

  private interface UserCode {
    void run() throws Exception;
  }

  private static void guarded(UserCode code) throws UnfitException {
    try {
      code.run();
    } catch (UnfitException known) {
      throw known;
    } catch (Exception | Error thrown) {
      MemoryAlarm.check(thrown);
      log.warn("A machine has failed to load the state for a new group.", printable(thrown));
      throw new UnfitException("the state cannot be loaded: " + ExceptionText.quote(thrown));
    } finally {
      var _ = Thread.interrupted(); // Set by a machine; it would disturb later writes.
    }
  }

  private void load(List<StateMachine> machines) throws IOException {
    checkLayout(machines);
    long heapBytes = 0;
    for (StateMachine machine : machines) {
      if (machine.machineScope() != MachineScope.REPLICA || isInUse(machine)) {
        throw new UnfitException(
            nameOf(machine) + " may serve other groups. The trial needs a new object");
      }
      heapBytes += heapBytesOf(machine, machines.size());
    }
    boolean usesHeap = machines.stream().anyMatch(machine -> !machine.storesOwnState());
    if (usesHeap) {
      requireHeap(heapBytes);
      heap.hold(key, heapBytes, machines);
    }
    for (StateMachine machine : machines) {
      load(machine, machines.size());
    }
    if (usesHeap) {
      requireHeap(0);
    }
    for (Item file : files) { // A machine may link only the files that it never changes.
      Path path = state.files().resolve(file.name());
      if (state.disk().exists(path) && state.disk().hasOtherNames(path)) {
        loaded.putImmutable(file.name(), file.crc());
      }
    }
  }

  private long heapBytesOf(StateMachine machine, int machines) throws IOException {
    return machine.storesOwnState()
        ? 0
        : checkpointOf(machine)
            .heapBytesOf(
                state.directoryOf(machine.machineId(), machines), bytesOf(machine, machines));
  }

  private void requireHeap(long bytes) throws UnfitException {
    if (!heap.hasRoomFor(bytes)) {
      throw new UnfitException(
          "the heap has no room for this state beside the other groups and shards of the node. They"
              + " would fill more than "
              + (heap.limitBytes() >> 20)
              + " MiB, which is two thirds of it. Enlarge the heap, add nodes, or keep the state on"
              + " disk");
    }
  }

  private static Checkpoint checkpointOf(StateMachine machine) throws UnfitException {
    return machine
        .checkpoint()
        .orElseThrow(() -> new UnfitException(nameOf(machine) + " has no checkpoint()"));
  }

  private void load(StateMachine machine, int machines) throws IOException {
    Checkpoint checkpoint = checkpointOf(machine);
    Path directory = state.directoryOf(machine.machineId(), machines);
    machine.onGroupVersion(machine.version());
    Optional<ByteString> newDigest = StatePrint.ofNewMachine(() -> StatePrint.ofDigest(machine));
    Optional<ByteString> newCheckpoint =
        newDigest.isPresent() || machine.storesOwnState()
            ? Optional.empty()
            : StatePrint.ofNewMachine(() -> StatePrint.ofCheckpoint(checkpoint, state));
    checkpoint.restore(1, directory);
    if (machine.executedUpTo() > 1) {
      throw new UnfitException(
          String.format(
              "%s returns %s from executedUpTo() after it has loaded the state as instance 1, so"
                  + " it would leave out the commands up to that number. In restore, replace the"
                  + " index in the files with the argument instance",
              nameOf(machine), machine.executedUpTo()));
    }
    OptionalLong items = checkpoint.verify(directory);
    if (items.isPresent()) {
      isEmpty &= items.getAsLong() == 0;
    } else if (newDigest.isPresent()) {
      isEmpty &= newDigest.equals(StatePrint.ofDigest(machine));
    } else {
      isEmpty =
          isEmpty
              && newCheckpoint.isPresent()
              && hasRoomForCheckpoint(bytesOf(machine, machines))
              && newCheckpoint.equals(StatePrint.ofCheckpoint(checkpoint, state));
    }
    versions.put(machine.machineId(), machine.version());
    machine
        .machineTypes()
        .map(types -> TypeDescription.of(types.describe(machine.version())))
        .ifPresent(
            text -> descriptions.put(machine.machineId(), ByteString.copyFrom(text.bytes())));
  }

  /** A capture may copy the state. */
  private boolean hasRoomForCheckpoint(long bytes) throws IOException {
    return state.disk().usableBytes(state.directory()) - resources.options().diskReserveBytes()
            >= bytes
        && heap.hasRoomFor(bytes);
  }

  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  private boolean isInUse(StateMachine machine) {
    return open.stream()
        .flatMap(group -> group.options().machines().stream())
        .anyMatch(other -> other == machine);
  }

  private long bytesOf(StateMachine machine, int machines) {
    String prefix = machines == 1 ? "" : GroupCheckpoints.machinePrefix(machine.machineId());
    return ImportedFiles.bytesOf(
        files.stream().filter(file -> file.name().startsWith(prefix)).toList());
  }

  /** Each of several machines needs files in its directory, and no other file may exist. */
  private void checkLayout(List<StateMachine> machines) throws UnfitException {
    List<String> wanted =
        machines.stream()
            .map(each -> GroupCheckpoints.machinePrefix(each.machineId()))
            .sorted()
            .toList();
    List<String> found =
        files.stream()
            .map(file -> file.name().substring(0, file.name().indexOf('/') + 1))
            .distinct()
            .sorted()
            .toList();
    if (machines.size() > 1 && !found.equals(wanted)) {
      throw new UnfitException(
          "the group has several machines, so the state must consist of the directories "
              + wanted
              + ", each with at least one file");
    }
  }

  private void requireUnchanged() throws IOException {
    List<Item> now = ImportedFiles.list(state.disk(), state.files());
    boolean isSame = now.size() == files.size();
    for (int i = 0; isSame && i < files.size(); i++) {
      Item before = files.get(i);
      isSame =
          now.get(i).equals(new Item(before.name(), before.size(), 0))
              && (loaded.containsImmutable(before.name())
                  || ImportedFiles.read(state.disk(), state.files(), before.name()).equals(before));
    }
    if (!isSame) {
      throw new UnfitException(
          "a machine changes the files of the state in restore. It must only read or link them");
    }
  }

  private static String nameOf(StateMachine machine) {
    return "machine " + machine.machineId() + " (" + machine.getClass().getName() + ")";
  }
}
