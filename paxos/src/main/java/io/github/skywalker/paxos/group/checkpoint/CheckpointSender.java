package io.github.skywalker.paxos.group.checkpoint;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.proto.CheckpointGone;
import io.github.skywalker.proto.CheckpointName;
import io.github.skywalker.proto.CheckpointOffer;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Piece;
import io.github.skywalker.proto.PieceWanted;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan.Damage;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the checkpoints of one group to nodes that need instances which this node has deleted from
 * its log. Each request names a piece, and the sender stores no state of a transfer. So a transfer
 * can continue after a restart of either node (Rule C7).
 *
 * <p>Thread: the loop for transfers.
 */
public final class CheckpointSender {

  /** The files of a transfer up to this number are the manifest and the list of immutable files. */
  public static final int LAST_LIST = 1;

  private static final Logger log = LoggerFactory.getLogger(CheckpointSender.class);

  /**
   * The manifest of the checkpoint that was sent last. Cached, so that it is not read for each
   * piece.
   */
  private record Sent(
      CheckpointManifest manifest, byte[] bytes, int crc, @Nullable CheckpointWithLog log) {}

  private final GroupCheckpoints checkpoints;
  private final CheckpointPins inUse;
  private final LogCleaner cleaner;
  private final Network network;
  private final int maxPieceBytes;
  private final SentFileCheck check;
  private final IntPredicate mayOffer;
  private final boolean isWitness;
  private final IntPredicate needsNoMachines;
  private @Nullable Sent last;

  /** The {@link GroupCheckpoints#replacements} when that manifest was read. */
  private int replacements;

  /** The result of the last {@link #offerWithLog}; null if there was none. */
  private @Nullable Sent withLog;

  /**
   * Creates the sender of one group.
   *
   * @param repair gets the damage that is found in a file while it is sent
   * @param mayOffer whether other replicas may get the state of the machines now
   * @param isWitness whether this replica has no machines
   * @param needsNoMachines whether the replica on another node has none
   */
  public CheckpointSender(
      GroupCheckpoints checkpoints,
      CheckpointPins inUse,
      LogCleaner cleaner,
      Network network,
      int maxPieceBytes,
      Consumer<Damage> repair,
      IntPredicate mayOffer,
      boolean isWitness,
      IntPredicate needsNoMachines) {
    this.isWitness = isWitness;
    this.needsNoMachines = needsNoMachines;
    this.check = new SentFileCheck(checkpoints, repair);
    this.mayOffer = mayOffer;
    this.checkpoints = checkpoints;
    this.inUse = inUse;
    this.cleaner = cleaner;
    this.network = network;
    this.maxPieceBytes = maxPieceBytes;
  }

  /** Offers a checkpoint to a node that needs the instances from {@code from} on. */
  public void offer(int node, long from) {
    long offered = needsNoMachines.test(node) ? forWitness(from) : checkpoints.newest();
    if (offered < from) {
      return;
    }
    try {
      // The successor of a closing node gets an overruled state, which may be named. Rule H15.
      String mark = checkpoints.markers().damagedFile();
      if (mark != null && !(mark.equals(StateFault.OVERRULED_MARK) && mayOffer.test(node))) {
        return;
      }
      Sent sent = readFor(node, offered);
      CheckpointOffer.Builder offer = CheckpointOffer.newBuilder();
      // Rules W4, H8. An offer without a name still tells that the instance is deleted (Rule V3).
      if ((!isWitness && mayOffer.test(node)) || needsNoMachines.test(node)) {
        offer.setName(name(sent)).setManifestBytes(sent.bytes.length);
      }
      if (checkpoints.instances().contains(from)) {
        LastValueMark.read(from == offered ? sent.manifest : checkpoints.manifest(from))
            .ifPresent(checksum -> offer.setAskedInstance(from).setAskedChecksum(checksum));
      }
      send(node, Envelope.newBuilder().setCheckpointOffer(offer));
    } catch (IOException failed) {
      log.warn(
          "Group {}: the checkpoint of instance {} cannot be read, and is not offered to other"
              + " nodes.",
          checkpoints.label(),
          offered,
          failed);
    }
  }

  /** A power cut can damage an earlier checkpoint that has shared its sync. Rules W3, C21. */
  private long forWitness(long from) {
    for (long instance : cleaner.checkpointsForWitness(from)) {
      try {
        return read(instance).manifest.instance();
      } catch (IOException unreadable) {
        log.debug("Group {}: a checkpoint is deleted or damaged.", checkpoints.label(), unreadable);
      }
    }
    return checkpoints.newest();
  }

  /**
   * Answers a request for a piece.
   *
   * @param mayLackRoom whether the node asks for a list of files, and is short of space
   * @return the number of bytes that were read
   */
  public long wanted(int node, PieceWanted wanted, boolean mayLackRoom) {
    // The sender remembers no transfers. Rule C7.
    CheckpointName name = wanted.getName();
    if (!checkpoints.instances().contains(name.getInstance())) {
      gone(node, name);
      return 0;
    }
    // A node without room for the files asks for their lists again and again. That must not keep
    // this node from replacing its checkpoint. Rules C14, C19.
    if (wanted.getFile() > LAST_LIST
        || !checkpoints.hasImmutableFiles()
        || (checkpoints.instances().size() > 1 && !mayLackRoom)) {
      inUse.sending(name.getInstance());
    }
    try {
      Sent sent = readFor(node, name.getInstance());
      if (sent.crc != name.getManifestCrc()) {
        gone(node, name);
        return 0;
      }
      byte[] data = piece(sent, wanted.getFile(), wanted.getOffset(), wanted.getLength());
      if (data.length > 0) {
        send(
            node,
            Envelope.newBuilder()
                .setPiece(
                    Piece.newBuilder()
                        .setName(name)
                        .setFile(wanted.getFile())
                        .setOffset(wanted.getOffset())
                        .setData(UnsafeByteOperations.unsafeWrap(data))
                        .setCrc(Checksum.of(data))));
      }
      return data.length;
    } catch (IOException failed) {
      log.warn(
          "Group {}: a piece of the checkpoint of instance {} cannot be read.",
          checkpoints.label(),
          name.getInstance(),
          failed);
      gone(node, name);
      return 0;
    }
  }

  /**
   * Reads a piece of a checkpoint for a backup. The checkpoint is then kept for at least {@link
   * CheckpointPins#SENDING_NANOS}.
   *
   * @param file 0 for the manifest, or the position in its list of files, from 1 up
   * @return the piece; shorter than requested at the end of the file
   */
  public byte[] readForBackup(long instance, int file, long offset, int length) throws IOException {
    if (isWitness) {
      throw new IOException(
          "A witness has no state of group " + checkpoints.label() + " for a backup");
    }
    Sent offered = withLog;
    if (offered != null && offered.log != null && offered.manifest.instance() == instance) {
      inUse.sending(offered.log.base());
      return piece(offered, file, offset, length);
    }
    inUse.sending(instance); // Before the check, so that the checkpoint is not deleted in between.
    if (!checkpoints.instances().contains(instance)) {
      throw new IOException(
          String.format(
              "Group %s has no checkpoint of instance %s on this node",
              checkpoints.label(), instance));
    }
    return piece(read(instance), file, offset, length);
  }

  /** Keeps a checkpoint and the log after it for a time, if they still exist. Thread: any. */
  public void keepForBackup(long instance, Duration time) {
    inUse.keep(instance, time.toNanos());
  }

  /**
   * Offers the newest checkpoint and the values after it to backups, as a checkpoint of the last
   * value. Thread: the loop for slow tasks.
   *
   * @return the instance for {@link #readForBackup}
   */
  public long offerWithLog(Membership founding, long upTo, Applier.ValueReader values)
      throws IOException {
    CheckpointWithLog both =
        CheckpointWithLog.of(checkpoints, checkpoints.newest(), founding, upTo, values);
    byte[] bytes = both.manifest().encode();
    withLog = new Sent(both.manifest(), bytes, Checksum.of(bytes), both);
    return upTo;
  }

  private void gone(int node, CheckpointName name) {
    send(node, Envelope.newBuilder().setCheckpointGone(CheckpointGone.newBuilder().setName(name)));
  }

  /** A witness gets only the built-in state, which is in the manifest. Rule W4. */
  private Sent readFor(int node, long instance) throws IOException {
    Sent whole = read(instance);
    if (!needsNoMachines.test(node)) {
      return whole;
    }
    CheckpointManifest reduced = LastValueMark.only(whole.manifest);
    byte[] bytes = reduced.encode();
    return new Sent(reduced, bytes, Checksum.of(bytes), null);
  }

  private Sent read(long instance) throws IOException {
    Sent known = last;
    int replaced = checkpoints.replacements();
    if (known == null || replaced != replacements || known.manifest.instance() != instance) {
      CheckpointManifest manifest = checkpoints.manifest(instance);
      byte[] bytes = manifest.encode();
      known = new Sent(manifest, bytes, Checksum.of(bytes), null);
      last = known;
      replacements = replaced;
    }
    return known;
  }

  /**
   * Reads a piece. It is shorter than requested at the end of a file, and never longer than {@link
   * #maxPieceBytes}.
   */
  private byte[] piece(Sent sent, int file, long offset, int length) throws IOException {
    if (file < 0 || file > sent.manifest.files().size()) {
      throw new DamagedException(
          "A piece of file " + file + " was requested, which does not exist");
    }
    long size = file == 0 ? sent.bytes.length : sent.manifest.files().get(file - 1).size();
    if (offset < 0 || offset > size || length < 0) {
      throw new DamagedException(
          "A piece of file " + file + " was requested at an invalid position: " + offset);
    }
    int count = (int) Math.min(Math.min(length, maxPieceBytes), size - offset);
    if (file == 0) {
      return Arrays.copyOfRange(sent.bytes, (int) offset, (int) offset + count);
    }
    ByteBuffer into = ByteBuffer.allocate(count);
    CheckpointManifest.Item item = sent.manifest.files().get(file - 1);
    if (sent.log != null && CheckpointWithLog.isLog(item)) {
      sent.log.read(into, offset);
    } else {
      long instance = sent.log != null ? sent.log.base() : sent.manifest.instance();
      try (Disk.DiskFile open = checkpoints.open(instance, item)) {
        open.read(into, offset);
      }
      check.read(item, offset, into);
    }
    if (into.hasRemaining()) {
      throw new DamagedException("A file of the checkpoint is shorter than in its manifest");
    }
    return into.array();
  }

  private static CheckpointName name(Sent sent) {
    return CheckpointName.newBuilder()
        .setInstance(sent.manifest.instance())
        .setManifestCrc(sent.crc)
        .build();
  }

  private void send(int node, Envelope.Builder message) {
    network.send(node, Network.Lane.BULK, message.setGroup(checkpoints.group()).build());
  }
}
