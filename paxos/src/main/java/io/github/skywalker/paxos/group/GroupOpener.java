package io.github.skywalker.paxos.group;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.group.checkpoint.CheckpointMachines;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.IntactCheckpoint;
import io.github.skywalker.paxos.group.checkpoint.LastValueMark;
import io.github.skywalker.paxos.group.life.StoredLife;
import io.github.skywalker.paxos.group.life.StoredStateCheck;
import io.github.skywalker.paxos.group.log.LostRecords;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.paxos.runtime.ReplicaMachines;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.UnreadableCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.Rare;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one group from the log and the checkpoints of the node. Values that are known to be chosen
 * are executed again, and passed to the machines. All later values in the log are votes (Rule D6).
 *
 * <p>If the log is damaged, the group learns the lost values before it votes again, or only learns,
 * or halts (Rules X1, X2). An opener is used once.
 */
public final class GroupOpener {
  private static final int FORMAT_WITH_TOKEN_BASE = 9;

  private static final String REPLACE_NODE =
      " Votes may be lost, so the group only learns and serves reads on this node. Replace the node"
          + " by a new one with a new id and an empty data directory.";

  /**
   * The memory for replayed values that wait for the machines of all groups. The log is read faster
   * than the values once arrived, so a start would otherwise need more memory than running did.
   */
  private static final long MAX_REPLAY_HELD_BYTES = 16 << 20;

  /** Groups with the same founders share one object, which stays in the processor's cache. */
  private static final Interner<Membership> FOUNDERS = Interners.newWeakInterner();

  private static final Logger log = LoggerFactory.getLogger(GroupOpener.class);

  private final GroupOptions group;
  private final NodeOptions node;
  private final NodeStorage storage;
  private final LogStore store;
  private final NodeServices services;
  private final BiConsumer<Group, HeartbeatState.News> onNews;
  private @Nullable GroupCheckpoints listed;

  /** The records that a damaged log has lost; null if it is intact, or its rest is unusable. */
  private @Nullable LostRecords losses;

  /** Why the group may have lost votes for good; null if it has not. */
  private @Nullable String damage;

  /** Creates an opener whose group calls {@code onNews} when the next heartbeat must report it. */
  public GroupOpener(
      GroupOptions group, NodeServices services, BiConsumer<Group, HeartbeatState.News> onNews) {
    this.onNews = onNews;
    this.group = group;
    this.node = services.resources().options();
    this.storage = services.resources().storage();
    this.store = storage.log();
    this.services = services;
  }

  /** Uses checkpoints that the caller has just opened, so that their directory is read once. */
  public GroupOpener with(@Nullable GroupCheckpoints checkpoints) {
    listed = checkpoints;
    return this;
  }

  /**
   * Opens the group. It takes part once {@code GroupLoop.start} is called.
   *
   * @param isNew whether the group is created on the running node. If its state in the log cannot
   *     be read then, opening fails, since the group may have been removed from this node before.
   * @throws IOException if the options do not fit the log, or the group was removed from this node
   */
  public Group open(boolean isNew) throws IOException {
    return open(isNew, 0);
  }

  /**
   * Opens a group that was removed from this node, and of which only the promise is left. It votes
   * when it has learned all values that it had known. Rule D9.
   *
   * @param originBoot a boot count that no earlier replica of the group on this node has used
   */
  public Group openAgain(int originBoot) throws IOException {
    return open(true, originBoot);
  }

  /**
   * Opens a group whose log begins with the entries of another group. Those of this node have used
   * sequence numbers of its boot count.
   *
   * @param originBoot a boot count that no group on this node has used
   */
  public Group openCopy(int originBoot) throws IOException {
    return open(false, originBoot);
  }

  private Group open(boolean isNew, int originBoot) throws IOException {

    String lost = store.damageOf(group.id());
    if (isNew && lost != null) {
      throw new DamagedException(
          lost + " Group " + label() + " may have been removed from this node for good.");
    }
    String unreadable = null;
    LogRecordCodec.@Nullable State state = null;
    try {
      LogRecord record = store.state(group.id());
      state = record == null ? null : LogRecordCodec.readState(record);
    } catch (DamagedException damaged) {
      if (isNew) {
        throw damaged; // The state may say that the group was removed.
      }
      unreadable = "its promise cannot be read from the log: " + damaged.getMessage();
    }
    boolean returns = state != null && state.dropped();
    if (returns && originBoot == 0) {
      throw new IOException(
          String.format(
              "Group %s was removed from node %s, and ids of groups cannot be used again. Remove"
                  + " it from the options, or give the new group another id",
              label(), services.labels().ofNode(node.self().nodeId())));
    }
    Membership founding = FOUNDERS.intern(founding(state));
    // Without the founding membership, the remaining values cannot be executed.
    losses = lost == null || founding.members().isEmpty() ? null : findLosses();
    Ballot stored = state == null ? Ballot.ZERO : state.promised();
    Ballot promised = losses != null && losses.canBeLearned() ? losses.promised() : stored;
    Replica replica =
        new Replica(
            options(originBoot == 0 ? storage.boot() : originBoot),
            promised,
            founding,
            services.peers().grants(),
            services.peers().clocks(),
            services.peers().shortages(),
            services.limits().elections(),
            services.labels());
    StoredStateCheck.claim(group, services.resources());
    GroupCheckpoints kept = listed != null ? listed : storage.checkpoints(group.id());
    Skips skips = kept == null ? Skips.NONE : StoredLife.readSkips(kept);
    DisputeState dispute = kept == null ? DisputeState.NONE : StoredLife.readDispute(kept);
    Group opened = new Group(group, replica, kept, skips, dispute, services, onNews);
    replica.onTurn(opened.groupLoop()::grantsChanged);
    if (kept == null) {
      machines().begin(id -> false);
    } else {
      boolean isTrusted = !kept.markers().isLoading() && !kept.markers().isDamaged() && !returns;
      opened.applier().machines().resumeFeed(isTrusted);
      resumeOutputs(opened, kept.markers().keptOutputs(), isTrusted);
    }
    long hint = state == null ? 0 : state.hint();
    String refusal =
        unreadable != null || kept == null
            ? unreadable
            : StoredStateCheck.earlierRefusal(kept, opened.applier().heldUpTo());
    String fault = refusal != null ? refusal : fill(kept, returns ? 0 : hint, replica, opened);
    if (returns) {
      replica.releaseKeptPromise();
      opened.applier().noteFormerMachines(hint);
    }
    if (returns && hint > replica.chosenUpTo()) {
      Rare.reached("D9: a returning replica learns before it votes");
      replica.learnAgain(hint);
      opened.groupLoop().announceWhenVoting();
    }
    if (group.beginsFromState() && replica.chosenUpTo() == 0 && store.last(group.id()) == 0) {
      awaitState(replica, opened);
    }
    boolean isFounded = group.membership().isPresent() && replica.chosenUpTo() == 0;
    boolean isEmpty = isFounded && state == null && store.last(group.id()) == 0;
    opened.newMachines().opened(isEmpty);
    if (isEmpty && node.managed().isPresent() && group.id() > Catalog.GROUP) {
      setFirstTurn(replica, founding);
    }
    if (replica.state().membership().members().size() == 1 && lacksRoomForCopy()) {
      replica.startWithoutRoom();
    }
    replica.setLagBudget(services.limits().lagBudget());
    GroupCheckpointing checkpointing = opened.checkpointing();
    if (checkpointing != null) {
      checkpointing.loading().deleteUnreadableLater();
    }
    if (refusal == null
        && opened.applier().heldUpTo() > Math.max(replica.chosenUpTo(), store.last(group.id()))) {
      opened.doubtStoredState();
    }
    opened.groupLoop().opened(fault);
    if (losses != null && fault == null && !returns && replica.damage() == null) {
      opened.log().boundLoss(losses, state);
    }
    return opened;
  }

  /** The replica only learns until it has the imported state. Rule G30. */
  private void awaitState(Replica replica, Group opened) throws IOException {
    if (opened.applier().heldUpTo() > 0) {
      throw new IOException(
          String.format(
              "Group %s begins from an imported state, but a machine already has a stored one:"
                  + " executedUpTo() is %s. Nothing was changed. Give the machine an empty"
                  + " directory, and import the former files",
              label(), opened.applier().heldUpTo()));
    }
    if (!replica.onlyLearns()) {
      replica.awaitState();
      opened.groupLoop().announceWhenVoting();
    }
  }

  private ReplicaMachines machines() {
    return services.resources().machines().sourceOf(group);
  }

  private String label() {
    return services.labels().ofGroup(group.id());
  }

  private void resumeOutputs(Group opened, CheckedFile outputs, boolean isTrusted)
      throws IOException {
    try {
      if (isTrusted) {
        opened.applier().pipeline().resumeOutputs(outputs.read());
      }
    } catch (DamagedException damaged) {
      log.warn(
          "Group {}: repeated request ids get no output from this node: {}",
          label(),
          damaged.getMessage());
    }
    outputs.delete();
  }

  /** A node that is no founder, and joins the group later, has the second turn. Rule N10. */
  private void setFirstTurn(Replica replica, Membership founding) {
    List<Integer> order = services.peers().founders().of(group.id(), founding);
    int turn = order.indexOf(node.self().nodeId());
    replica.setFirstTurn(turn < 0 ? 1 : turn, turn < 0 ? 0 : order.get(0));
  }

  /**
   * Whether the log would come near the reserve if all groups wrote their votes again. Rule A12.
   */
  private boolean lacksRoomForCopy() throws IOException {
    return store.spareBytes() - node.diskReserveBytes() < store.usedBytes();
  }

  /** Returns the lost records of a damaged group; null if the remaining ones cannot be read. */
  private @Nullable LostRecords findLosses() throws IOException {
    try {
      return LostRecords.of(store, group.id());
    } catch (DamagedException unreadable) {
      return null; // The group then only learns, because of the damage that was found first.
    }
  }

  private Replica.Options options(int originBoot) {
    return new Replica.Options(
        node.self().nodeId(),
        storage.boot(),
        group.useMaster(),
        group.windowInstances(),
        group.maxValueBytes(),
        group.retryPeriod().toNanos(),
        group.maxElectionDelay().toNanos(),
        node.lease().toNanos(),
        services.limits().tailShare(),
        services.resources().world().seed(),
        group.id(),
        group.useMaster() && group.fastFailover(),
        originBoot,
        storage.directory().finalizedFormat() >= FORMAT_WITH_TOKEN_BASE,
        !NoMachine.isIn(group)
            && group.machines().stream().allMatch(each -> each.feedOptions().isEmpty()));
  }

  private Membership founding(LogRecordCodec.@Nullable State state) throws IOException {
    Membership given = group.membership().orElse(LogRecordCodec.NO_FOUNDERS);
    if (state == null || state.founding().members().isEmpty()) {
      return given;
    }
    if (!given.members().isEmpty() && !BuiltInState.haveSameNodes(given, state.founding())) {
      throw new IOException(
          String.format(
              "Group %s was founded with %s, as the log of node %s shows, but its options name %s."
                  + " The founding membership never changes: use the one from the log. Later"
                  + " memberships are in the log, too",
              label(),
              state.founding().members(),
              services.labels().ofNode(node.self().nodeId()),
              given.members()));
    }
    return state.founding();
  }

  /**
   * Restores the replica from the checkpoints and the log.
   *
   * @return the reason for which the group must halt; null if it can take part
   */
  private @Nullable String fill(
      @Nullable GroupCheckpoints kept, long stateHint, Replica replica, Group opened)
      throws IOException {
    long last = store.last(group.id());
    Progress progress =
        new Progress(
            services.resources().world().clock(),
            (done, all) -> log.info("Group {}: replayed {} of {} instances", label(), done, all));
    String found = store.damageOf(group.id());
    damage = losses != null && losses.canBeLearned() ? null : found;
    long hint =
        losses != null ? losses.hint() : found == null ? hint(stateHint, last, progress) : 0;
    // Machines that load a checkpoint again lose their later state.
    boolean isKept =
        kept != null && !kept.markers().isLoading() && opened.applier().machines().storeOwnState();
    long applied = isKept ? opened.applier().heldUpTo() : 0;
    String fault = kept == null ? null : restore(kept, hint, replica, opened);
    try {
      if (fault == null && (found == null || losses != null)) {
        // Learned values must continue the chosen ones, and must not replace them. Rules X1, V1.
        fault = replay(hint, damage == null ? last : hint, replica, opened, progress);
      }
      if (fault == null && found == null && damage == null && !replica.onlyLearns()) {
        noteApplied(applied, last, replica);
      }
    } catch (DamagedException unreadable) {
      noteDamage(unreadable);
    }
    if (damage != null) {
      Rare.reached("X1: a damaged log may have lost votes");
      replica.learnOnly(damage + REPLACE_NODE);
    } else if (fault == null && losses != null && replica.damage() == null) {
      learnAgain(found, hint, losses, replica, opened);
    }
    return fault;
  }

  /** Makes the group learn the lost values again before it votes. All of them were chosen. */
  private void learnAgain(
      @Nullable String found, long hint, LostRecords losses, Replica replica, Group opened) {
    long from = replica.chosenUpTo() + 1;
    if (from > hint) {
      log.error("Group {}: {} The lost records are not needed any more.", label(), found);
      return;
    }
    log.error(
        "Group {}: {} All votes that may be lost were for chosen values. The group learns the"
            + " instances from {} to {} again, and then votes on this node.",
        label(),
        found,
        from,
        hint);
    Rare.reached("X2: a damaged log has lost only chosen values");
    replica.learnAgain(hint);
    opened.groupLoop().learnAgain(losses);
  }

  /**
   * Starts the replica from the newest intact checkpoint, if there is one.
   *
   * @param hint the instance up to which the log shows all instances to be chosen
   * @return the reason for which the group must halt; null if it can take part
   */
  private @Nullable String restore(GroupCheckpoints kept, long hint, Replica replica, Group opened)
      throws IOException {
    // A crash during a load may have left a half-replaced state. Rule C6.
    boolean trusted = !kept.markers().isLoading();
    if (!trusted) {
      Rare.reached("C6: a node starts after a crash during a load");
    }
    // Only a checkpoint replaces a stored state, so the whole log is of no use to such machines.
    long leastCheckpoint = !trusted && opened.applier().heldUpTo() > 0 ? 1 : 0;
    if (hint < kept.markers().unreadable().upTo()) { // The log cannot replace these checkpoints.
      kept.markers().noteUnreadable(UnreadableCheckpoints.NONE);
    }
    IntactCheckpoint.Found found =
        IntactCheckpoint.find(
            kept,
            opened.applier().skips(),
            Math.max(leastCheckpoint, store.cleanedUpTo(group.id())),
            instance ->
                trusted
                    ? IntactCheckpoint.Use.by(opened.applier().machines(), instance)
                    : IntactCheckpoint.Use.ALL,
            services::canFetchState);
    String mark = kept.markers().damagedFile();
    StateFault fault =
        mark != null ? StateFault.ofMark(mark) : found == null ? null : found.fault();
    if (fault != null) { // Stops the machines, so that they do not load the checkpoint.
      opened.life().step(on -> on.faultFound(fault));
    }
    CheckpointMachines loaded =
        found == null ? null : CheckpointMachines.of(kept, found.image().instance());
    machines().begin(id -> loaded != null && loaded.contains(id));
    if (found != null && loaded != null) {
      GroupImage image = found.image();
      opened.newMachines().loaded(loaded);
      OptionalInt lastChecksum = LastValueMark.read(kept.manifest(image.instance()));
      opened.groupLoop().replay(replica.replayCheckpoint(image), trusted);
      lastChecksum.ifPresent(last -> replica.replayExecuted(image.instance(), last));
      long cleaned = store.cleanedUpTo(group.id());
      if (hint < image.instance()
          || (losses != null && losses.isDoubtfulWithin(cleaned, image.instance()))) {
        opened.groupLoop().cover(image.instance());
      }
    }
    // Another member can send the state. Rule H3.
    if (canFetchLostState(replica, opened)) {
      String detail = "no intact checkpoint covers the deleted part of its log";
      StateFault lack = StateFault.ofCheckpoints(RepairCause.DAMAGED_FILE, detail);
      opened.life().step(on -> on.faultFound(lack));
    } else if (found != null || fault != null) {
      return null;
    } else if (!trusted && opened.applier().heldUpTo() > 0) {
      return opened.applier().skips().isEmpty()
          ? "its machines were loading a checkpoint when the node stopped, and the checkpoint no"
              + " longer exists"
          : "a command was skipped, so the state that its machines have stored must not be used,"
              + " and there is no checkpoint to replace it. Delete the files of the machines, and"
              + " start the node again: they then execute the whole log";
    } else if (!trusted) {
      kept.markers().noteLoaded(); // The machines are empty.
    }
    return null;
  }

  /** Whether no checkpoint covers the deleted part of an intact log, and another node has one. */
  private boolean canFetchLostState(Replica replica, Group opened) {
    return replica.chosenUpTo() < store.cleanedUpTo(group.id())
        && store.damageOf(group.id()) == null
        && !opened.isWitness()
        && services.canFetchState(replica.state().membership());
  }

  /**
   * Reads the log. Chosen values are executed, and passed to the machines; later ones are votes. If
   * a damaged log lacks a chosen value, the later chosen values stay in the log until the missing
   * one is learned.
   *
   * @return the reason for which the group must halt; null if it can take part
   */
  private @Nullable String replay(
      long hint, long last, Replica replica, Group opened, Progress progress) throws IOException {
    long covered = replica.chosenUpTo();
    if (canFetchLostState(replica, opened)) { // The votes above the hint are complete.
      covered = Math.max(hint, store.cleanedUpTo(group.id()));
      replica.learnAgain(covered);
      opened.groupLoop().announceWhenVoting();
    } else if (covered < store.cleanedUpTo(group.id())) {
      replica.learnOnly(
          "Its log was cleaned up to instance "
              + store.cleanedUpTo(group.id())
              + ", and no intact checkpoint covers these instances. The group votes again after"
              + " this node has received a checkpoint from another node and was restarted.");
      return null;
    }
    for (long instance = covered + 1; instance <= Math.max(last, hint); instance++) {
      if (instance <= hint && replica.chosenUpTo() < instance - 1) {
        continue; // An earlier value is lost and must be learned first.
      }
      LogRecord record = store.read(group.id(), instance);
      if (losses != null && instance <= hint && (record == null || losses.isDoubtful(instance))) {
        continue;
      }
      if (record == null) {
        if (instance <= hint) {
          return "its log lacks instance " + instance + ", which was chosen";
        }
        continue;
      }
      LogRecordCodec.Held held = LogRecordCodec.readHeld(record);
      if (instance <= hint) {
        opened.groupLoop().replayChosen(instance, held.value(), MAX_REPLAY_HELD_BYTES);
      } else {
        replica.replayVote(instance, held.ballot(), held.value());
      }
      progress.reached(instance, last);
    }
    return null;
  }

  /**
   * Makes the replica compare the values that a machine has applied, and that the log holds only as
   * votes. The machine skips them when they are chosen again. Rule V6.
   */
  private void noteApplied(long applied, long last, Replica replica) throws IOException {
    long missing = applied - replica.chosenUpTo();
    for (long at = replica.chosenUpTo() + 1; at <= Math.min(applied, last); at++) {
      LogRecord record = store.read(group.id(), at);
      if (record != null) {
        replica.replayExecuted(at, LogRecordCodec.readHeld(record).value().checksum());
        missing--;
      }
    }
    if (missing > 0) {
      log.warn(
          "Group {}: a machine has executed up to instance {}, but the log lacks {} of these"
              + " instances. If the group has reached them, they are skipped without a comparison."
              + " If the files of the machine are not from this group, stop the node and delete"
              + " them.",
          label(),
          applied,
          missing);
    }
  }

  /**
   * Returns the instance up to which all instances are known to be chosen: the highest hint of all
   * records. It may be in any record, since the record of the highest instance is not always the
   * one that was written last. A value that is marked as chosen is a hint for its own instance: it
   * is written only when all earlier instances are known to be chosen.
   */
  private long hint(long stateHint, long last, Progress progress) throws IOException {
    LogRecordCodec.Held newest = last == 0 ? null : readable(last);
    long hint = newest == null ? stateHint : Math.max(stateHint, newest.hint());
    for (long instance = hint + 1; instance <= last; instance++) {
      progress.reached(0, last); // Searching the log for hints replays nothing.
      LogRecordCodec.Held held = instance == last ? newest : readable(instance);
      if (held != null) {
        hint = Math.max(hint, held.knownChosen(instance));
      }
    }
    return hint;
  }

  /**
   * Returns the record of an instance; null if it is missing or unreadable. The hints of the other
   * records still hold, and without them the log below the checkpoint would be deleted.
   */
  private LogRecordCodec.@Nullable Held readable(long instance) throws IOException {
    try {
      LogRecord record = store.read(group.id(), instance);
      return record == null ? null : LogRecordCodec.readHeld(record);
    } catch (DamagedException unreadable) {
      noteDamage(unreadable);
      return null;
    }
  }

  private void noteDamage(DamagedException unreadable) {
    damage = damage != null ? damage : unreadable.getMessage();
  }
}
