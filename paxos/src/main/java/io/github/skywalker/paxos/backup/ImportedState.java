package io.github.skywalker.paxos.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.ImportAnswer;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.proto.ImportStep.Kind;
import io.github.skywalker.proto.ImportedGroup;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state for one group, on its way to the members. A member that refuses a step gets no further
 * ones, and later fetches the state from the others. Not thread-safe.
 */
final class ImportedState {
  /** The longest wait for a member to open its new replica. */
  private static final Duration OPENING_TIME = Duration.ofMinutes(1);

  /** The same for a member that the majority does not need. It would fetch the state again. */
  private static final Duration LATE_TIME = Duration.ofSeconds(2);

  private final Disk source = new ReadOnlyDisk();
  private final ImportChannel channel;

  /** The fields of all steps that name the group. */
  private final ImportStep group;

  private final Path directory;

  /** The last answer of each member. */
  private final SortedMap<Integer, ImportAnswer> answers = new TreeMap<>();

  private List<Integer> members = List.of();
  private FirstState state = FirstState.getDefaultInstance();
  private long bytes;

  ImportedState(ImportChannel channel, ImportStep group, Path directory) {
    this.channel = channel;
    this.group = group;
    this.directory = directory;
  }

  /** Lists the files, and returns their size. */
  long measure(boolean allowsEmpty) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is no directory. Name the one that has the state");
    }
    List<Item> files = ImportedFiles.list(source, directory);
    if (files.isEmpty() && !allowsEmpty) {
      throw new IOException(directory + " has no files. Name the directory that has the state");
    }
    bytes = ImportedFiles.bytesOf(files);
    return bytes;
  }

  long bytes() {
    return bytes;
  }

  /** Computes the fingerprint. */
  void read(LongConsumer progress) throws IOException {
    ImportedFiles files = ImportedFiles.read(source, directory, progress::accept);
    state = FirstState.newBuilder().setFingerprint(files.fingerprint()).build();
  }

  ImportedGroup describe() {
    return ImportedGroup.newBuilder().addAllMembers(members).setState(state).build();
  }

  /** Sends the files to the members that lack them. */
  void copyTo(List<Integer> planned, int pieceBytes, LongConsumer progress) throws IOException {
    members = planned;
    ask(members, step(Kind.OFFER).setBytes(bytes));
    if (isStatic()) {
      requireNoOtherState();
    }
    requireMajority();
    if (lackingFiles().isEmpty()) {
      progress.accept(bytes);
      return;
    }
    ByteBuffer piece = ByteBuffer.allocate(Math.min(pieceBytes, ImportChannel.PIECE_BYTES));
    Queue<CompletableFuture<byte[]>> sent = new ArrayDeque<>();
    for (Item item : ImportedFiles.list(source, directory)) {
      try (Disk.DiskFile file = source.open(directory.resolve(item.name()))) {
        long offset = 0;
        int length;
        do {
          length = file.read(piece.clear(), offset);
          sent.add(
              channel.start(
                  step(Kind.WRITE)
                      .addAllNodes(lackingFiles())
                      .setFile(item.name())
                      .setOffset(offset)
                      .setData(UnsafeByteOperations.unsafeWrap(piece.array(), 0, length))));
          awaitPieces(sent, channel.window() - 1);
          progress.accept(length);
          offset += length;
        } while (length > 0 && offset < item.size());
      }
    }
    awaitPieces(sent, 0);
  }

  private void awaitPieces(Queue<CompletableFuture<byte[]>> sent, int left) throws IOException {
    while (sent.size() > left) {
      note(channel.await(sent.remove()).getAnswersList());
      requireMajority();
    }
  }

  private List<Integer> lackingFiles() {
    return membersThat(answer -> !answer.getHasBegun() && !answer.getHasFiles());
  }

  private List<Integer> waiting() {
    return membersThat(answer -> !answer.getHasBegun());
  }

  /** Lets the members try the state, and notes the versions and types of their machines. */
  void load() throws IOException {
    ask(waiting(), step(Kind.LOAD));
    requireMajority();
    List<FirstState> loaded =
        answers.values().stream()
            .filter(ImportAnswer::hasLoaded)
            .map(ImportAnswer::getLoaded)
            .distinct()
            .toList();
    if (loaded.stream().map(FirstState::getVersionsMap).distinct().count() > 1) {
      throw new IOException(
          "The members of "
              + name()
              + " have machines in different versions. Finish the rollout, and repeat the call");
    }
    state = loaded.isEmpty() ? state : loaded.get(0);
    if (loaded.size() > 1) { // The group stores a description when its members agree on one.
      state = state.toBuilder().clearDescriptions().build();
    }
    List<Integer> dropped =
        members.stream().filter(node -> !membersThat(answer -> true).contains(node)).toList();
    send(dropped, step(Kind.DISCARD)); // A part of the files may fill their disks.
  }

  /** Returns whether the group has not begun, and a member has found nothing in the files. */
  boolean isEmpty() {
    return membersThat(ImportAnswer::getHasBegun).isEmpty()
        && !membersThat(ImportAnswer::getIsEmpty).isEmpty();
  }

  /** Deletes the copies on the members. */
  void discard() throws IOException {
    send(members, step(Kind.DISCARD));
  }

  /* The agreement of static founders. Rule G32. */

  private boolean isStatic() {
    return group.getName().isEmpty();
  }

  private void requireNoOtherState() throws IOException {
    if (chosen().isEmpty() && !membersThat(ImportAnswer::getHasBegun).isEmpty()) {
      // Another call may have made its pledges between the answers. They are complete now.
      ask(members, step(Kind.OFFER).setBytes(bytes));
      if (chosen().isEmpty()) {
        throw new IOException(
            "The "
                + name()
                + " has begun, and no founder confirms that it was created from this state."
                + " Nothing was changed. A restored group needs no import. Otherwise start all"
                + " founders, or use a new group."
                + refusals());
      }
    }
    if (chosen().isPresent()) {
      requireOwn(chosen().get());
    }
  }

  private List<FirstState> pledges() {
    return answers.values().stream()
        .filter(ImportAnswer::hasPledge)
        .map(ImportAnswer::getPledge)
        .toList();
  }

  /** Returns the state that a majority has pledged. An installation on one founder proves that. */
  private Optional<FirstState> chosen() {
    List<FirstState> pledges = pledges();
    return Stream.concat(
            answers.values().stream().filter(ImportAnswer::hasChosen).map(ImportAnswer::getChosen),
            pledges.stream().filter(each -> isMajority(Collections.frequency(pledges, each))))
        .findFirst();
  }

  private boolean isOwn(FirstState pledge) {
    return pledge.getFingerprint().equals(state.getFingerprint());
  }

  private void requireOwn(FirstState pledge) throws IOException {
    if (!isOwn(pledge)) {
      throw otherState();
    }
  }

  private IOException otherState() {
    return new IOException(
        "The "
            + name()
            + " was given another state. If that call has failed, repeat it with its files."
            + " Otherwise use a new group");
  }

  /**
   * Asks the founders for pledges in the order of their ids, so that rivals meet at the first. A
   * state that has a pledge passes those of others, or two failed calls would block each other.
   */
  void agree() throws IOException {
    state = pledges().stream().filter(this::isOwn).findFirst().orElse(state);
    for (int node : membersThat(answer -> true)) {
      ask(List.of(node), step(Kind.PLEDGE));
      ImportAnswer answer = answers.get(node);
      if (answer == null || !answer.hasPledge() || chosen().isPresent()) {
        continue;
      }
      if (isOwn(answer.getPledge())) {
        state = answer.getPledge();
      } else if (pledges().stream().noneMatch(this::isOwn)) {
        throw otherState();
      }
    }
    FirstState chosen =
        chosen()
            .orElseThrow(() ->
                new IOException(
                    "No majority of the founders of "
                        + name()
                        + " has agreed to the state. Repeat the call."
                        + refusals()));
    requireOwn(chosen);
    state = chosen;
  }

  /** Makes the replicas begin with the state, and waits until a majority has it. */
  void install() throws IOException {
    ask(waiting(), step(Kind.INSTALL));
    long forMajority = channel.deadlineAfter(OPENING_TIME);
    long forAll = channel.deadlineAfter(LATE_TIME);
    while (!waiting().isEmpty() && channel.pauseBefore(hasBegun() ? forAll : forMajority)) {
      ask(waiting(), step(Kind.INSTALL));
    }
    if (!hasBegun()) {
      throw new IOException(
          "The "
              + name()
              + " exists, but no majority of its members has begun with the state. Check their"
              + " health, and repeat the call."
              + refusals());
    }
  }

  private boolean hasBegun() {
    return isMajority(membersThat(ImportAnswer::getHasBegun).size());
  }

  /* The steps. */

  private ImportStep.Builder step(Kind kind) {
    return group.toBuilder().setKind(kind).setState(state);
  }

  private List<ImportAnswer> send(List<Integer> nodes, ImportStep.Builder step) throws IOException {
    return nodes.isEmpty() ? List.of() : channel.run(step.addAllNodes(nodes)).getAnswersList();
  }

  private void ask(List<Integer> nodes, ImportStep.Builder step) throws IOException {
    note(send(nodes, step));
  }

  /** Keeps the first refusal of a member: later pieces may have been on their way. */
  private void note(List<ImportAnswer> given) throws IOException {
    for (ImportAnswer answer : given) {
      if (answer.getIsFinal()) {
        throw new IOException(
            "The " + name() + " cannot begin with " + directory + ". " + answer.getRefusal());
      }
      answers.merge(
          answer.getNode(), answer, (last, next) -> last.getRefusal().isEmpty() ? next : last);
    }
  }

  /** Returns the members that have refused nothing, and whose last answer meets a condition. */
  private List<Integer> membersThat(Predicate<ImportAnswer> condition) {
    return answers.values().stream()
        .filter(answer -> answer.getRefusal().isEmpty() && condition.test(answer))
        .map(ImportAnswer::getNode)
        .toList();
  }

  private boolean isMajority(int count) {
    return Majority.isReached(count, members.size());
  }

  private void requireMajority() throws IOException {
    if (!isMajority(membersThat(answer -> true).size())) {
      throw new IOException(
          "No majority of the members of " + name() + " can take the state." + refusals());
    }
  }

  private String refusals() {
    return answers.values().stream()
        .filter(answer -> !answer.getRefusal().isEmpty())
        .map(answer -> " " + answer.getRefusal() + ".")
        .collect(Collectors.joining());
  }

  private String name() {
    return isStatic() ? "static group " + group.getGroup() : "group \"" + group.getName() + "\"";
  }
}
