package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.StateMachines;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.UnreadableCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the checkpoint from which a replica starts. A checkpoint that is damaged, or contains a
 * skipped command, is deleted if an earlier one and the log replace it. Otherwise it stays for its
 * built-in state, so that the replica keeps its votes while it fetches another one. Rules H3, K5.
 */
public final class IntactCheckpoint {

  private static final Logger log = LoggerFactory.getLogger(IntactCheckpoint.class);

  /**
   * The checkpoint of the start.
   *
   * @param fault why no machine may load it; null if it is intact
   */
  public record Found(GroupImage image, @Nullable StateFault fault) {}

  /** The parts of a checkpoint that a start needs. Only these are verified. */
  public enum Use {
    /** The machines keep their stored state. */
    BUILT_IN,

    /**
     * A machine goes back from its intact state to the checkpoint, for its feed. It only links the
     * immutable files, which it had in use, and which are verified in the background. Rule O2.
     */
    MUTABLE,
    ALL;

    /** Returns how machines with an intact stored state use the checkpoint of an instance. */
    public static Use by(StateMachines machines, long instance) {
      if (machines.leastExecuted() >= instance) {
        return BUILT_IN;
      }
      return machines.hasStored(instance) ? MUTABLE : ALL;
    }
  }

  private IntactCheckpoint() {}

  /**
   * Reads the built-in state of the newest usable checkpoint.
   *
   * @param logBeginsAfter the last instance that the start cannot take from the log
   * @param use returns how the start uses the checkpoint of an instance
   * @param canFetch returns whether one of these members can send another state
   * @return null if there is no usable checkpoint
   */
  public static @Nullable Found find(
      GroupCheckpoints checkpoints,
      Skips skips,
      long logBeginsAfter,
      LongFunction<Use> use,
      Predicate<Membership> canFetch)
      throws IOException {
    if (checkpoints.markers().isDamaged()
        || checkpoints.markers().unreadable().replacementIn(checkpoints) < logBeginsAfter) {
      // Nothing else leads to the state, so it is tried again. Rule C27.
      checkpoints.markers().noteUnreadable(UnreadableCheckpoints.NONE);
    }
    UnreadableCheckpoints unreadable = checkpoints.markers().unreadable();
    List<Long> instances =
        checkpoints.instances().stream().filter(each -> !unreadable.contains(each)).toList();
    boolean hasKeptOne = false;
    for (int i = 0; i < instances.size(); i++) {
      long instance = instances.get(i);
      long earlier = i + 1 < instances.size() ? instances.get(i + 1) : 0;
      String problem;
      try {
        CheckpointManifest manifest = checkpoints.manifest(instance);
        GroupImage image = imageOf(manifest);
        String mark = checkpoints.markers().damagedFile();
        if (mark != null) {
          return new Found(image, StateFault.ofMark(mark));
        }
        Use used = use.apply(instance);
        StateFault own = ownFault(checkpoints, manifest, skips, used != Use.BUILT_IN);
        // Earlier checkpoints may share a damaged immutable file.
        StateFault fault =
            own == null && used == Use.ALL ? sharedFault(checkpoints, manifest) : own;
        if (fault == null) {
          deleteSkipped(checkpoints, skips);
          return new Found(image, null);
        }
        boolean isNeeded = own == null || earlier < logBeginsAfter;
        if (isNeeded && canFetch.test(image.membership())) {
          return new Found(image, fault);
        } else if (isNeeded && !hasKeptOne) { // Its other files may be the last copy of their data.
          checkpoints.suspect().keepNewest();
          hasKeptOne = true;
        }
        problem = fault.detail();
      } catch (DamagedException damaged) {
        problem = describe(instance, damaged);
      }
      log.error(
          "Group {}: {}. This node deletes it, and uses an earlier one if there is any.",
          checkpoints.label(),
          problem);
      checkpoints.delete(instance);
    }
    return null;
  }

  /** Returns a fault that no other checkpoint has; null if there is none. */
  private static @Nullable StateFault ownFault(
      GroupCheckpoints checkpoints, CheckpointManifest manifest, Skips skips, boolean all)
      throws IOException {
    long instance = manifest.instance();
    if (skips.span(instance)) {
      return StateFault.ofSkippedCheckpoint(instance);
    }
    try {
      Set<String> immutable = all ? checkpoints.immutableNames(manifest) : Set.of();
      checkpoints.verify(
          manifest, file -> all ? !immutable.contains(file.name()) : isAlwaysLoaded(file));
      return null;
    } catch (DamagedException damaged) {
      return StateFault.ofCheckpoints(RepairCause.DAMAGED_FILE, describe(instance, damaged));
    }
  }

  private static boolean isAlwaysLoaded(CheckpointManifest.Item file) {
    return CheckpointRequests.isFile(file) || file.name().equals(FeedDirectory.STATE);
  }

  private static @Nullable StateFault sharedFault(
      GroupCheckpoints checkpoints, CheckpointManifest manifest) throws IOException {
    for (String name : checkpoints.immutableNames(manifest)) {
      try {
        checkpoints.verify(manifest, file -> file.name().equals(name));
      } catch (DamagedException damaged) {
        return StateFault.ofFile(name, describe(manifest.instance(), damaged));
      }
    }
    return null;
  }

  private static String describe(long instance, DamagedException damaged) {
    return "the checkpoint of instance " + instance + " is damaged: " + damaged.getMessage();
  }

  /** Deletes the earlier checkpoints that contain a skipped command. */
  private static void deleteSkipped(GroupCheckpoints checkpoints, Skips skips) throws IOException {
    for (long instance : checkpoints.instances()) {
      if (skips.span(instance)) {
        checkpoints.delete(instance);
      }
    }
  }

  /** Reads the built-in state in a manifest. */
  static GroupImage imageOf(CheckpointManifest manifest) throws DamagedException {
    try {
      GroupImage image = GroupImage.decode(manifest.state());
      if (image.instance() != manifest.instance()) {
        throw new DamagedException(
            "The manifest contains the state of another instance: " + image.instance());
      }
      return image;
    } catch (MalformedValueException malformed) {
      throw new DamagedException(String.valueOf(malformed.getMessage()));
    }
  }
}
