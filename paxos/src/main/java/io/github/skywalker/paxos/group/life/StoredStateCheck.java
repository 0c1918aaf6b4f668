package io.github.skywalker.paxos.group.life;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds machines whose stored state is from another group or history. They would leave out the
 * commands up to their instance. Rule V7.
 *
 * <p>Thread: any.
 */
public final class StoredStateCheck {
  private static final Logger log = LoggerFactory.getLogger(StoredStateCheck.class);

  /** The read stays ahead of those of users for this long. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  private static final long RETRY_NANOS = 200_000_000;

  private final ReplicaParts parts;
  private final @Nullable GroupCheckpoints kept;
  private volatile boolean isOpen = true;

  /** Creates the check of a replica whose machines are ahead of its log and its checkpoints. */
  public StoredStateCheck(ReplicaParts parts, @Nullable GroupCheckpoints kept) {
    this.parts = parts;
    this.kept = kept;
  }

  /** Calls {@link StateMachine#claimStoredState} of new machines. It may block. */
  public static void claim(GroupOptions group, NodeResources node) throws IOException {
    for (StateMachine machine : group.machines()) {
      if (machine.storesOwnState()) {
        machine.claimStoredState(ownerOf(group.id(), node));
      }
    }
  }

  private static StateOwner ownerOf(int group, NodeResources node) throws IOException {
    NodeDirectory directory = node.storage().directory();
    byte[] card = directory.cluster();
    return new StateOwner(
        card == null ? node.options().clusterName() : NodeCard.parseFrom(card).getClusterId(),
        group,
        HexFormat.of().formatHex(directory.dataId()));
  }

  /**
   * Returns why the machines must not start, if an earlier start has refused their state; else
   * null. The group may have passed their instance since then.
   */
  public static @Nullable String earlierRefusal(GroupCheckpoints kept, long held)
      throws IOException {
    CheckedFile refused = kept.markers().foreignState();
    try {
      if (Arrays.equals(refused.read(), Longs.toByteArray(held))) {
        return describe(held, "the group had not reached that instance at an earlier start");
      }
    } catch (DamagedException damaged) {
      if (held > 0) {
        return describe(held, "an earlier start has refused a state");
      }
    }
    refused.delete();
    return null;
  }

  private static String describe(long held, String evidence) {
    return String.format(
        "the stored state of a machine is from another history: executedUpTo() is %s, but %s."
            + " Nothing was changed. Start the node with the data directory that belongs to this"
            + " state, or move the files of the machine away",
        held, evidence);
  }

  private void noteRefusal(long held) {
    if (kept == null) {
      return;
    }
    try {
      kept.markers().foreignState().write(Longs.toByteArray(held));
    } catch (IOException failed) {
      log.error("Group {}: the refusal of its state was not recorded.", kept.label(), failed);
    }
  }

  /** Whether the state may still be of another history. */
  public boolean isOpen() {
    return isOpen;
  }

  /** Begins a linearizable read, which sees every instance that any machine has executed before. */
  public void start() {
    GroupContext context = parts.context();
    var _ =
        parts
            .reads()
            .libraryRead(TIMEOUT, this::compare)
            .whenCompleteAsync(
                (result, failure) -> {
                  if (failure != null && !parts.life().view().hasEnded()) {
                    context.loop().at(context.clock().nanos() + RETRY_NANOS, this::start);
                  }
                },
                context.loop());
  }

  /** Thread: apply loop. */
  private boolean compare() {
    Applier applier = parts.applier();
    long held = applier.heldUpTo();
    long reached = applier.appliedUpTo();
    if (held > reached) {
      noteRefusal(held);
      applier.refuseState(describe(held, "the group has only reached instance " + reached));
    } else {
      isOpen = false;
    }
    return isOpen;
  }
}
