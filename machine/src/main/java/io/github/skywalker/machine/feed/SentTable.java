package io.github.skywalker.machine.feed;

import io.github.skywalker.api.MessageReply;
import io.github.skywalker.proto.DeferredMessage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.RequiredVersion;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group has sent, until it has executed their replies. Rules O5, O7, O20.
 *
 * <p>Thread: any for reading, apply loop for changes. Guarded by this object.
 */
public final class SentTable {
  /** Each message counts with its command, its target and this size. */
  private static final int OVERHEAD_BYTES = 128;

  private static final long MAX_TARGET_BYTES = 4 << 20;

  /**
   * Above this sum, only targets with a small backlog take messages, so that dead ones leave room.
   */
  private static final long CROWDED_BYTES = 16 << 20;

  private static final long SMALL_TARGET_BYTES = 128 << 10;
  private static final long MAX_BYTES = 32 << 20;

  /** The backlog to one of the {@link FullTargets}. Rule O9. */
  private static final long FULL_TARGET_BYTES = 1 << 10;

  /**
   * The row of one target.
   *
   * @param state all fields except the waiting messages
   * @param waiting the {@link QueuedMessage}s without a reply, labelled with their instances
   */
  private record Target(SentMessages.Builder state, PackedQueue waiting) {

    SentMessages read(int messages, long maxBytes) throws IOException {
      SentMessages.Builder first = state.clone();
      long[] room = {maxBytes};
      waiting.visit(
          0,
          (instance, queued) -> {
            room[0] -= QueuedMessage.length(queued);
            if (room[0] >= 0 && first.getWaitingCount() < messages) {
              first.addWaiting(QueuedMessage.toProto(instance, queued));
            }
            return room[0] >= 0 && first.getWaitingCount() < messages;
          });
      return first.build();
    }

    boolean isBoundTo(boolean isBound, int group) {
      return state.hasBound() == isBound && state.getBound() == group;
    }

    /** Whether no group can have got one of the waiting messages. */
    boolean isUnoffered() {
      return waiting.isEmpty()
          || (!state.hasBound() && state.getAbandoned() <= state.getAnswered());
    }

    /**
     * Notes the version of the message with a number. One with a lower version waits in any case.
     */
    void require(long number, int version) {
      int count = state.getRequiredCount();
      if (version > (count == 0 ? 0 : state.getRequired(count - 1).getVersion())) {
        state.addRequiredBuilder().setFrom(number).setVersion(version);
      }
    }
  }

  private final Map<String, Target> targets = new TreeMap<>();

  /** The size of the waiting and the reserved messages, for each target that has any. */
  private final Map<String, Long> backlog = new TreeMap<>();

  private final MessageRoutes routes = new MessageRoutes();
  private final LongConsumer onSent;
  private final SpillStore commands;
  private long bytes;

  /** The queue of the last answer, until {@link #settle}. */
  private @Nullable PackedQueue answered;

  /** Whether a binding has ever ended. The row may be gone, and a backup must know. Rule G21. */
  private boolean hasDeletedTarget;

  SentTable(LongConsumer onSent, SpillStore commands) {
    this.onSent = onSent;
    this.commands = commands;
  }

  /** Returns a queue for the commands of messages, for {@link #add}. */
  PackedQueue newQueue() {
    return new PackedQueue(commands);
  }

  /**
   * Takes room for a message, before {@link #add} or {@link #release}. Returns false if there is
   * none.
   */
  synchronized boolean reserve(String target, int length, boolean isFull) {
    long size = sizeOf(target, length);
    long usual = bytes + size > CROWDED_BYTES ? SMALL_TARGET_BYTES : MAX_TARGET_BYTES;
    long limit = isFull ? FULL_TARGET_BYTES : usual;
    boolean fits = bytes + size <= MAX_BYTES && backlog.getOrDefault(target, 0L) + size <= limit;
    if (fits) {
      count(target, size);
    }
    return fits;
  }

  /** Like {@link #reserve}, for a message of a reply. It still leaves less room for the others. */
  synchronized void reserveAnyway(String target, int length) {
    count(target, sizeOf(target, length));
  }

  synchronized void release(String target, int length) {
    count(target, -sizeOf(target, length));
  }

  private static long sizeOf(String target, int length) {
    return (long) OVERHEAD_BYTES + target.length() + length;
  }

  private void count(String target, long change) {
    bytes += change;
    if (backlog.merge(target, change, Long::sum) == 0) {
      backlog.remove(target);
    }
    if (change > 0) {
      onSent.accept(change);
    }
  }

  synchronized void addBacklogTo(Map<String, Long> byTarget) {
    backlog.forEach((target, size) -> byTarget.merge(target, size, Long::sum));
  }

  /**
   * Takes the messages of one value out of a queue.
   *
   * @param required their requirements, whose numbers count these messages from 1
   */
  synchronized void add(
      String name, long instance, PackedQueue messages, List<RequiredVersion> required) {
    Target target = rowOf(name);
    long before = target.state.getAnswered() + target.waiting.size();
    required.forEach(each -> target.require(before + each.getFrom(), each.getVersion()));
    target.waiting.takeAll(messages, instance);
  }

  /** Adds messages that a hold has deferred, to the queues that their keys have now. Rule Z1. */
  synchronized void addDeferred(List<DeferredMessage> messages, long instance) throws IOException {
    Set<Target> changed = new LinkedHashSet<>();
    for (DeferredMessage deferred : messages) {
      String to = resolve(deferred.getShards(), deferred.getMessage().getKey().toByteArray());
      changed.add(
          append(
              to,
              instance,
              QueuedMessage.of(deferred.getMessage()),
              deferred.getRequiredVersion()));
    }
    for (Target row : changed) {
      row.waiting.requireKept();
    }
  }

  /** Adds a message that was accepted earlier, whatever the backlog is now. */
  private Target append(String to, long label, byte[] queued, int requiredVersion) {
    Target row = rowOf(to);
    reserveAnyway(to, QueuedMessage.length(queued));
    row.waiting.add(label, queued);
    row.require(row.state.getAnswered() + row.waiting.size(), requiredVersion);
    return row;
  }

  private Target rowOf(String name) {
    return targets.computeIfAbsent(
        name, first -> new Target(SentMessages.newBuilder().setTarget(name), newQueue()));
  }

  /** Returns the target that takes the messages for a key now. */
  synchronized String resolve(String shards, byte[] key) {
    return routes.resolve(shards, key);
  }

  /** Whether no group can have got a message that waits for some shards. */
  public synchronized boolean mayForgetRoutes(String shards) {
    return rowsOf(shards).stream().allMatch(Target::isUnoffered);
  }

  private List<Target> rowsOf(String shards) {
    return targets.values().stream()
        .filter(row -> MessageRoutes.shardsOf(row.state.getTarget()).equals(shards))
        .toList();
  }

  /** Changes the routes, and moves the messages for keys to their new queues. Rule O20. */
  synchronized void forward(FeedStep.Forward step, long instance) throws IOException {
    String name = step.getTarget();
    Target source = targets.get(name);
    if (step.getCount() == 0 && mayForgetRoutes(name)) {
      routes.forget(name);
      for (Target row : rowsOf(name)) {
        if (!row.equals(source)) {
          move(row, name, instance);
        }
      }
    } else if (source != null && source.isUnoffered() && routes.add(name, step.getCount())) {
      move(source, name, instance);
    }
  }

  /**
   * A message keeps its instance in a new row. It then gets the same sender and number again if a
   * recovery loses this step, so that the target does not execute it twice.
   *
   * @param via the target whose routes the messages follow
   */
  private void move(Target source, String via, long instance) throws IOException {
    String from = source.state.getTarget();
    SentMessages before = source.state.build();
    Set<String> oldRows = new TreeSet<>(targets.keySet());
    Set<Target> changed = new LinkedHashSet<>(List.of(source));
    PackedQueue messages = newQueue();
    messages.takeAll(source.waiting);
    source.state.clearRequired();
    long[] number = {before.getAnswered()};
    try {
      messages.forEach((label, queued) -> {
        String to =
            QueuedMessage.keys(queued).map(keys -> routes.resolve(via, keys.target())).orElse(from);
        release(from, QueuedMessage.length(queued));
        long next = to.equals(from) || !oldRows.contains(to) ? label : instance;
        changed.add(append(to, next, queued, requiredVersion(before, ++number[0])));
      });
      for (Target row : changed) {
        row.waiting.requireKept();
      }
    } finally {
      messages.release();
    }
    forgetIfUnused(source);
  }

  /** Returns the version that the waiting message with a number requires. Rule U5. */
  public static int requiredVersion(SentMessages sent, long number) {
    int version = 0;
    for (RequiredVersion each : sent.getRequiredList()) {
      version = each.getFrom() <= number ? each.getVersion() : version;
    }
    return version;
  }

  /** Changes the binding of a name, if it is the expected one. */
  public synchronized void bind(FeedStep.Bind step) {
    Target target = targets.get(step.getTarget());
    if (target == null
        || !target.isBoundTo(step.hasFrom(), step.getFrom())
        || target.state.getAbandoned() > target.state.getAnswered()) {
      return;
    }
    if (step.hasTo()) {
      target.state.setBound(step.getTo());
    } else {
      hasDeletedTarget = true;
      int offered =
          step.hasOfferedUpTo()
              ? target.waiting.countUpTo(step.getOfferedUpTo())
              : target.waiting.size();
      target.state.clearBound().clearStreams().setAbandoned(target.state.getAnswered() + offered);
      if (offered == target.waiting.size()) {
        target.state.clearRequired();
      }
      forgetIfUnused(target);
    }
  }

  /**
   * Removes the message that a step answers, and returns its reply; null if the step is outdated.
   * {@link #settle} must follow the last answer of a value.
   */
  public synchronized @Nullable MessageReply answer(FeedStep.Answer step) {
    Target target = targets.get(step.getTarget());
    if (target == null
        || target.waiting.isEmpty()
        || !target.isBoundTo(step.hasBound(), step.getBound())
        || step.getNumber() != target.state.getAnswered() + 1
        || step.getInstance() != target.waiting.firstLabel()) {
      return null;
    }
    byte[] queued = removeFirst(target.waiting);
    byte[] command = QueuedMessage.command(queued);
    release(step.getTarget(), QueuedMessage.length(queued));
    if (step.hasBound()) {
      extendStream(target.state, step.getSender());
    }
    MessageResult result = step.getResult();
    if (!MessageResults.isFor(Checksum.of(command), result)) {
      result = MessageResults.LOST;
      noteUnverified(target.state, step);
    }
    target.state.setAnswered(step.getNumber());
    if (target.waiting.isEmpty()) {
      target.state.clearRequired();
    }
    forgetIfUnused(target);
    MessageReply.Outcome outcome =
        step.getNumber() <= target.state.getAbandoned()
            ? MessageReply.Outcome.TARGET_DELETED
            : MessageReply.Outcome.valueOf(result.getOutcome().name());
    return new MessageReply(
        step.getTarget(),
        command,
        outcome,
        result.getOutput().toByteArray(),
        QueuedMessage.keys(queued));
  }

  private byte[] removeFirst(PackedQueue waiting) {
    if (!waiting.equals(answered)) {
      settle();
      answered = waiting;
    }
    try {
      byte[] queued = waiting.first();
      waiting.removeFirst();
      return queued;
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  private static UncheckedIOException unreadable(IOException failed) {
    return new UncheckedIOException(
        "A message cannot be read: " + ExceptionText.rawMessage(failed), failed);
  }

  /** Frees the commands that {@link #answer} has read ahead. */
  public synchronized void settle() {
    if (answered != null) {
      answered.settle();
      answered = null;
    }
  }

  private static void extendStream(SentMessages.Builder state, int sender) {
    int count = state.getStreamsCount();
    if (count == 0 || state.getStreams(count - 1).getSender() != sender) {
      state.addStreamsBuilder().setSender(sender).setAfter(state.getAnswered());
    }
    state.getStreamsBuilder(state.getStreamsCount() - 1).setUpTo(state.getAnswered() + 1);
  }

  private static void noteUnverified(SentMessages.Builder state, FeedStep.Answer step) {
    int count = state.getUnverifiedCount();
    MessageRange last = count == 0 ? null : state.getUnverified(count - 1);
    if (last == null
        || last.getSender() != step.getSender()
        || last.getUpTo() != state.getAnswered()) {
      state.addUnverifiedBuilder().setSender(step.getSender()).setAfter(state.getAnswered());
    }
    state.getUnverifiedBuilder(state.getUnverifiedCount() - 1).setUpTo(step.getNumber());
  }

  private void forgetIfUnused(Target target) {
    if (!target.state.hasBound() && target.waiting.isEmpty()) {
      targets.remove(target.state.getTarget());
    }
  }

  /** Whether no message waits, and no name has ever been bound. */
  public synchronized boolean isEmpty() {
    return targets.isEmpty() && routes.isEmpty() && !hasDeletedTarget;
  }

  /** Returns the names that are bound or have waiting messages. */
  public synchronized List<String> targets() {
    return List.copyOf(targets.keySet());
  }

  /** Returns the number of waiting messages for each target that has any. */
  public synchronized SortedMap<String, Integer> unanswered() {
    SortedMap<String, Integer> counts = new TreeMap<>();
    for (String name : backlog.keySet()) {
      Target target = targets.get(name);
      if (target != null && !target.waiting.isEmpty()) {
        counts.put(name, target.waiting.size());
      }
    }
    return counts;
  }

  /**
   * Returns the state of a name with its first waiting messages; null if it has none.
   *
   * @param maxBytes the most bytes of their commands
   * @throws UncheckedIOException if a command cannot be read from the disk
   */
  public synchronized @Nullable SentMessages first(String name, int messages, long maxBytes) {
    Target target = targets.get(name);
    try {
      return target == null ? null : target.read(messages, maxBytes);
    } catch (IOException failed) {
      throw unreadable(failed);
    }
  }

  synchronized void captureInto(HeldMessages image) {
    image.bare.setHasDeletedTarget(hasDeletedTarget);
    routes.captureInto(image.bare);
    for (Target target : targets.values()) {
      image.bare.addSent(target.state);
      image.commands.add(target.waiting.share());
    }
  }

  /** Frees the commands of all waiting messages. */
  synchronized void releaseCommands() {
    targets.values().forEach(target -> target.waiting.release());
  }

  synchronized void restore(HeldMessages image) {
    releaseCommands();
    hasDeletedTarget = image.bare.getHasDeletedTarget();
    routes.restore(image.bare);
    targets.clear();
    backlog.clear();
    bytes = 0;
    for (int row = 0; row < image.commands.size(); row++) {
      SentMessages sent = image.bare.getSent(row);
      PackedQueue waiting = image.commands.get(row);
      targets.put(sent.getTarget(), new Target(sent.toBuilder(), waiting.share()));
      // The first byte of a QueuedMessage does not count.
      count(sent.getTarget(), waiting.size() * sizeOf(sent.getTarget(), -1) + waiting.addedBytes());
    }
  }
}
