package io.github.skywalker.paxos.group.life;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.proto.DisputeRecord;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files with the dispute and the skips of a replica. Thread: one that may block. */
public final class StoredLife {
  private static final Logger log = LoggerFactory.getLogger(StoredLife.class);

  private StoredLife() {}

  /**
   * Reads the skips, which repeat entries of the log. A damaged file counts as empty: the replica
   * finds the decisions again.
   */
  public static Skips readSkips(GroupCheckpoints kept) throws IOException {
    try {
      return Skips.decode(kept.markers().skipped().read());
    } catch (DamagedException | MalformedValueException damaged) {
      log.warn(
          "Group {}: the list of skipped commands is not used: {}. The log has them too.",
          kept.label(),
          damaged.getMessage());
      return Skips.NONE;
    }
  }

  /** Reads the dispute. A repair that version 0.5.0 has begun for a digest becomes a dispute. */
  public static DisputeState readDispute(GroupCheckpoints kept) throws IOException {
    if (StateFault.OUTVOTED_MARK.equals(kept.markers().damagedFile())) {
      write(kept, DisputeState.UNKNOWN);
      kept.markers().forgetDamage();
    }
    try {
      byte[] content = kept.markers().differentStates().read();
      return content.length == 0
          ? DisputeState.NONE
          : DisputeCodec.read(DisputeRecord.parseFrom(content));
    } catch (DamagedException | InvalidProtocolBufferException damaged) {
      log.warn(
          "Group {}: the record of its disputes is damaged, so its state counts as disputed: {}.",
          kept.label(),
          damaged.getMessage());
      return DisputeState.UNKNOWN;
    }
  }

  /**
   * Writes the present state, unless the files of the group may be gone. Two loops call this, so it
   * holds the lock that also guards the deletion of these files.
   *
   * @return whether it has written the state
   */
  static boolean writePresent(GroupCheckpoints kept, LifeLoop life, BooleanSupplier isGone)
      throws IOException {
    synchronized (kept) {
      if (isGone.getAsBoolean()) {
        return false;
      }
      write(kept, life.view().dispute());
      return true;
    }
  }

  private static void write(GroupCheckpoints kept, DisputeState state) throws IOException {
    kept.markers().differentStates().write(DisputeCodec.write(state).toByteArray());
  }
}
