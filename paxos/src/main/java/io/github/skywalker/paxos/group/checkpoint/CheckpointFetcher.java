package io.github.skywalker.paxos.group.checkpoint;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.network.Flow;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.space.VolumePlan;
import io.github.skywalker.proto.CheckpointName;
import io.github.skywalker.proto.CheckpointOffer;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Piece;
import io.github.skywalker.proto.PieceWanted;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.StagedCheckpoint;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a checkpoint from another node for one group, when that node's log no longer holds the
 * instances that the group needs. The fetcher asks for each piece. So the sender stores no state,
 * the number of pieces on their way is bounded, and an interrupted transfer continues at the same
 * byte (Rule C7).
 *
 * <p>Thread: the loop for slow tasks, unless a method says otherwise.
 */
public final class CheckpointFetcher {

  private static final Logger log = LoggerFactory.getLogger(CheckpointFetcher.class);

  /** After this many periods without a piece, the fetcher accepts an offer of another node. */
  private static final int MAX_SILENCE_OF_SENDER = 4;

  /** The number of periods without a piece after which the transfer ends. Its files are kept. */
  private static final int MAX_SILENCE = 40;

  /** A piece that has not arrived is asked for again after this many retry periods. */
  private static final int RETRY_PERIODS = 4;

  private final CheckpointReceiver group;
  private final GroupCheckpoints checkpoints;
  private final RunLoop loop;
  private final Executor sealing;
  private final Clock clock;
  private final Network network;
  private final NodeObserver observer;
  private final PieceWindow window;
  private final FetchProgress ofNode;
  private final long periodNanos;
  private final CheckpointTransport transport;

  /** The checkpoint that is being received; null if there is none. */
  private @Nullable StagedCheckpoint staged;

  private CheckpointName name = CheckpointName.getDefaultInstance();

  /** The space that the plan of the volume keeps for the rest of the checkpoint. */
  private long claimedBytes;

  /** The node that sends the checkpoint. */
  private int from;

  /** The number of periods since the last piece in which no data of the sender was on its way. */
  private int silence;

  /** When the last piece was requested or has arrived. */
  private long activeAt;

  /** Null until a checkpoint was received. */
  private @Nullable RepeatedOffers repeated;

  /** Whether the complete checkpoint is being verified. */
  private boolean isSealing;

  /** The file and the offset up to which pieces were requested. */
  private int askedFile;

  private long askedOffset;
  private volatile GroupReport.@Nullable Fetching progress;

  /** Whether the sender has been silent for so long that another node may take its place. */
  private volatile boolean isStalled;

  /**
   * Creates the fetcher of one group.
   *
   * @param retryNanos the retry period of the group
   */
  public CheckpointFetcher(
      CheckpointReceiver group,
      GroupCheckpoints checkpoints,
      CheckpointTransport transport,
      long retryNanos) {
    this.group = group;
    this.checkpoints = checkpoints;
    this.transport = transport;
    this.loop = transport.loops.slowTasks();
    this.sealing = transport.loops.ofCheckpoints(group.id());
    this.clock = transport.world.clock();
    this.network = transport.network;
    this.observer = transport.options.observer();
    this.window = new PieceWindow(transport.budget);
    this.ofNode = transport.progress();
    this.periodNanos = RETRY_PERIODS * retryNanos;
  }

  /** Returns the progress of the present transfer; null if there is none. Thread: any. */
  public GroupReport.@Nullable Fetching progress() {
    return progress;
  }

  private void setProgress(GroupReport.@Nullable Fetching transfer) {
    progress = transfer;
    ofNode.set(group.id(), transfer);
    if (transfer == null) {
      claim(0);
    }
  }

  private void claim(long bytes) {
    ofNode.addArriving(bytes - claimedBytes);
    claimedBytes = bytes;
  }

  /**
   * Returns whether a transfer makes progress, so that no other node need be asked. Thread: any.
   */
  public boolean isArriving() {
    return progress != null && !isStalled;
  }

  /** Returns whether a transfer has pieces left to request. */
  public boolean isActive() {
    CheckpointManifest manifest = staged == null ? null : staged.manifest();
    return staged != null
        && !isSealing
        && (manifest == null || askedFile <= manifest.files().size());
  }

  /** Called when a node offers a checkpoint, because it has deleted the requested instances. */
  public void offered(int node, CheckpointOffer offer) {
    if (offer.getAskedInstance() > 0) {
      group.compare(node, offer.getAskedInstance(), offer.getAskedChecksum());
    }
    if (!group.offered(node)) {
      return;
    }
    boolean busy = staged != null && (isSealing || node == from || !isStalled);
    boolean mayLearn =
        repeated != null
            && repeated.mayLearnElsewhere(node, offer, group, clock.nanos())
            && !group.wantsState();
    if (busy || mayLearn || !group.accepts(node) || !group.needs(offer.getName().getInstance())) {
      return;
    }
    endTransfer();
    try {
      StagedCheckpoint opened =
          StagedCheckpoint.open(
              checkpoints,
              offer.getName().getInstance(),
              offer.getName().getManifestCrc(),
              offer.getManifestBytes());
      staged = opened;
      name = offer.getName();
      from = node;
      silence = 0;
      isStalled = false;
      log.info(
          "Group {}: fetching the checkpoint of instance {} from node {}, beginning at byte {}.",
          checkpoints.label(),
          name.getInstance(),
          checkpoints.labels().ofNode(node),
          opened.doneBytes());
      askAgainFrom(opened);
      proceed(opened);
      watch(opened);
    } catch (DamagedException refused) {
      refuse(node, refused);
    } catch (IOException failed) {
      fail(failed);
    }
  }

  /** Called when a piece has arrived. */
  public void arrived(int node, Piece piece) {
    StagedCheckpoint into = staged;
    if (into == null || isSealing || node != from || !piece.getName().equals(name)) {
      return;
    }
    byte[] data = piece.getData().toByteArray();
    if (Checksum.of(data) != piece.getCrc()) {
      observer.refused("node " + node, "a piece with a wrong checksum");
      return;
    }
    try {
      boolean hadManifest = into.manifest() != null;
      boolean wasPlanned = into.isPlanned();
      if (!into.write(piece.getFile(), piece.getOffset(), data)) {
        return;
      }
      silence = 0;
      isStalled = false;
      activeAt = clock.nanos();
      claim(Math.max(0, claimedBytes - data.length));
      window.arrived(data.length, into.file(), into.offset(), activeAt);
      CheckpointManifest manifest = into.manifest();
      if (manifest != null && !hadManifest) {
        check(manifest);
      }
      if (into.isPlanned() && !wasPlanned) {
        checkRoom(into);
        askAgainFrom(into);
      } else if (window.isEmpty()) {
        askAgainFrom(into); // The piece may answer an earlier, longer request.
      }
      proceed(into);
    } catch (DamagedException refused) {
      refuse(node, refused);
    } catch (IOException failed) {
      fail(failed);
    }
  }

  private void check(CheckpointManifest manifest) throws DamagedException {
    GroupImage image = IntactCheckpoint.imageOf(manifest);
    boolean ours =
        group.founding().members().isEmpty()
            || BuiltInState.haveSameNodes(group.founding(), image.founding());
    if (!ours) {
      throw new DamagedException("its founding membership differs from this node's");
    }
    if (!group.admits(from, image, LastValueMark.read(manifest))) {
      throw new DamagedException("it lacks values that this node has executed");
    }
  }

  private void checkRoom(StagedCheckpoint into) throws DamagedException {
    VolumePlan.Fit fit = transport.fit(into, checkpoints);
    if (fit == VolumePlan.Fit.BESIDE_STATE) {
      claim(into.lackedBytes());
      return;
    }
    CheckpointManifest manifest = Objects.requireNonNull(into.manifest());
    if (fit == VolumePlan.Fit.IN_PLACE_OF_STATE) {
      group.fitsOnlyInPlace(IntactCheckpoint.imageOf(manifest), manifest.totalBytes());
    }
    ofNode.noteLackOfRoom(clock.nanos());
    throw new DamagedException("the disk has no room for its " + into.lackedBytes() + " bytes");
  }

  /** Called when the sender no longer has the checkpoint. */
  public void gone(int node, CheckpointName which) {
    if (staged != null && !isSealing && node == from && which.equals(name)) {
      endTransfer();
    }
  }

  /** Requests more pieces, or verifies the checkpoint if it is complete. */
  private void proceed(StagedCheckpoint into) {
    CheckpointManifest manifest = into.manifest();
    long total = manifest == null ? 0 : manifest.totalBytes();
    setProgress(new GroupReport.Fetching(from, name.getInstance(), into.doneBytes(), total));
    if (manifest != null && into.isComplete() && group.accepts(from)) {
      if (!group.mayBeRight(from, manifest.instance(), manifest.checksum())) {
        refuse(from, new DamagedException("a decision has named another state"));
        return;
      }
      group.completed(from);
    }
    if (!group.accepts(from)) {
      endTransfer();
      return;
    }
    if (into.isComplete()) {
      seal(into);
      return;
    }
    if (!group.needs(name.getInstance())) {
      endTransfer(); // The group has learned the values from a log in the meantime.
      return;
    }
    ask(into);
  }

  private void askAgainFrom(StagedCheckpoint into) {
    window.clear();
    askedFile = into.file();
    askedOffset = into.offset();
  }

  /** Requests pieces until the window is full. */
  private void ask(StagedCheckpoint into) {
    int files = into.lastKnownFile();
    long roundTrip = network.flow().roundTripNanos(from);
    long now = clock.nanos();
    while (askedFile <= files) {
      // Files that this node has are linked, and not fetched. Rule C11.
      long size = into.lacks(askedFile) ? into.sizeOf(askedFile) : 0;
      if (askedOffset < size) {
        int length = (int) Math.min(window.nextLength(roundTrip, now), size - askedOffset);
        if (length == 0) {
          return;
        }
        request(askedFile, askedOffset, length);
        window.requested(askedFile, askedOffset, length);
        activeAt = now;
        askedOffset += length;
      }
      if (askedOffset >= size) {
        askedFile++;
        askedOffset = 0;
      }
    }
  }

  private void request(int file, long offset, int length) {
    PieceWanted.Builder piece =
        PieceWanted.newBuilder().setName(name).setFile(file).setOffset(offset).setLength(length);
    network.send(
        from,
        Network.Lane.PROMPT,
        Envelope.newBuilder().setGroup(group.id()).setPieceWanted(piece).build());
  }

  /** Asks for empty pieces during a long verification, so that the sender keeps its log. */
  private void remindSender(StagedCheckpoint complete, int lastFile) {
    loop.at(
        clock.nanos() + CheckpointPins.SENDING_NANOS / 6,
        () -> {
          if (staged == complete && isSealing) {
            request(lastFile, 0, 0);
            remindSender(complete, lastFile);
          }
        });
  }

  /** Checks the transfer in each period, until it ends. */
  private void watch(StagedCheckpoint watched) {
    loop.at(
        clock.nanos() + periodNanos,
        () -> {
          if (staged == watched && !isSealing && clock.nanos() - activeAt > periodNanos / 2) {
            waited(watched);
          }
          if (staged == watched && !isSealing) {
            watch(watched);
          }
        });
  }

  /**
   * Called after a period without a piece. Requests the pieces again if they are not queued any
   * more (Rule A9), and ends the transfer after too many periods.
   */
  private void waited(StagedCheckpoint into) {
    Flow flow = network.flow();
    if (!flow.isAnswerComing(from, activeAt + 1) && ++silence > MAX_SILENCE) {
      endTransfer();
      return;
    }
    isStalled = silence >= MAX_SILENCE_OF_SENDER;
    boolean isOverdue = clock.nanos() - activeAt > periodNanos + 2 * flow.roundTripNanos(from);
    if (isOverdue && !flow.isQueued(from, Network.Lane.BULK, activeAt + 1)) {
      askAgainFrom(into);
      proceed(into);
    } else {
      flow.probe(from, periodNanos / 4);
    }
  }

  private void seal(StagedCheckpoint complete) {
    isSealing = true;
    remindSender(complete, complete.lastKnownFile());
    Runnable ended = ofNode.beginLoad(group.id());
    boolean keepsSuspect = group.isRescuedBy(from);
    sealing.execute(() -> {
      try {
        if (keepsSuspect) {
          checkpoints.suspect().keepStranded();
        }
        boolean whole = complete.seal();
        loop.execute(() -> sealed(complete, whole));
      } catch (IOException failed) {
        loop.execute(() -> {
          isSealing = false;
          if (failed instanceof DamagedException damaged) {
            refuse(from, damaged);
          } else {
            fail(failed);
          }
        });
      } finally {
        ended.run();
      }
    });
  }

  private void sealed(StagedCheckpoint complete, boolean whole) {
    isSealing = false;
    if (!whole) {
      observer.refused("node " + from, "files of a checkpoint that do not match its manifest");
      askAgainFrom(complete);
      proceed(complete);
      watch(complete);
      return;
    }
    CheckpointManifest manifest = complete.manifest();
    int sender = from;
    repeated = new RepeatedOffers();
    staged = null;
    setProgress(null);
    if (manifest == null) {
      return;
    }
    Invariant.check(
        manifest.instance() == name.getInstance(),
        "The checkpoint %d was received in place of %d",
        manifest.instance(),
        name.getInstance());
    log.info(
        "Group {}: received the checkpoint of instance {} from node {}, {} bytes, of which {} were"
            + " sent.",
        checkpoints.label(),
        manifest.instance(),
        checkpoints.labels().ofNode(sender),
        manifest.totalBytes(),
        complete.lackedBytes());
    observer.checkpointReceived(group.id(), sender, manifest.instance(), manifest.totalBytes());
    try {
      group.install(
          sender,
          IntactCheckpoint.imageOf(manifest),
          manifest.checksum(),
          LastValueMark.read(manifest));
    } catch (DamagedException impossible) {
      refuse(sender, impossible);
    }
  }

  /** Ends the transfer. The received files are kept for the next offer of the checkpoint. */
  private void endTransfer() {
    window.clear();
    staged = null;
    setProgress(null);
  }

  /** Ends the transfer and deletes the received files, because the checkpoint cannot be used. */
  private void refuse(int node, DamagedException why) {
    log.warn(
        "Group {}: the checkpoint of node {} is refused: {}.",
        checkpoints.label(),
        checkpoints.labels().ofNode(node),
        why.getMessage());
    observer.refused("node " + node, String.valueOf(why.getMessage()));
    StagedCheckpoint refused = staged;
    endTransfer();
    if (refused != null) {
      try {
        refused.discard();
      } catch (IOException failed) {
        log.warn("Group {}: the received files could not be deleted.", checkpoints.label(), failed);
      }
    }
  }

  private void fail(IOException why) {
    log.warn(
        "Group {}: a checkpoint could not be received. The transfer continues with the next offer.",
        checkpoints.label(),
        printable(why));
    endTransfer();
  }
}
