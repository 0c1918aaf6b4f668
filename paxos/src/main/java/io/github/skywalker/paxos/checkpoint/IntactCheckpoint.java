package io.github.skywalker.paxos.checkpoint;

import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan.Damage;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the newest intact checkpoint of a group, and deletes damaged ones. */
public final class IntactCheckpoint {

  private static final Logger log = LoggerFactory.getLogger(IntactCheckpoint.class);

  /** Decides about a checkpoint whose only known fault is a damaged immutable file. Rule C12. */
  public interface Repair {

    /** Returns whether the checkpoint is kept, for its built-in state only. */
    boolean keeps(GroupImage image, Damage damage) throws IOException;
  }

  private IntactCheckpoint() {}

  /** Like the other {@code find}, and deletes a checkpoint with a damaged immutable file too. */
  public static @Nullable GroupImage find(
      int group, GroupCheckpoints checkpoints, LongPredicate isToBeLoaded) throws IOException {
    return find(group, checkpoints, isToBeLoaded, (image, damage) -> false);
  }

  /**
   * Reads the built-in state of the newest intact checkpoint.
   *
   * @param isToBeLoaded returns whether a machine will load the files of the checkpoint of an
   *     instance; only then are all files verified. The file with the executed requests is always
   *     loaded
   * @return the state; null if there is no intact checkpoint
   */
  public static @Nullable GroupImage find(
      int group, GroupCheckpoints checkpoints, LongPredicate isToBeLoaded, Repair repair)
      throws IOException {
    for (long instance : checkpoints.instances()) {
      try {
        CheckpointManifest manifest = checkpoints.manifest(instance);
        GroupImage image = imageOf(manifest);
        boolean all = isToBeLoaded.test(instance);
        Set<String> immutable = all ? checkpoints.immutableNames(manifest) : Set.of();
        checkpoints.verify(
            manifest, file -> all ? !immutable.contains(file.name()) : isAlwaysLoaded(file));
        Damage damage = firstDamage(checkpoints, manifest, immutable);
        if (damage != null && !repair.keeps(image, damage)) {
          throw new DamagedException(damage.problem());
        }
        return image;
      } catch (DamagedException damaged) {
        log.error(
            "Group {}: the checkpoint of instance {} is damaged: {}. This node deletes it, and"
                + " uses an earlier one if there is any.",
            group,
            instance,
            damaged.getMessage());
        checkpoints.delete(instance);
      }
    }
    return null;
  }

  private static boolean isAlwaysLoaded(CheckpointManifest.Item file) {
    return CheckpointRequests.isFile(file) || file.name().equals(FeedDirectory.STATE);
  }

  private static @Nullable Damage firstDamage(
      GroupCheckpoints checkpoints, CheckpointManifest manifest, Set<String> files)
      throws IOException {
    for (String name : files) {
      try {
        checkpoints.verify(manifest, file -> file.name().equals(name));
      } catch (DamagedException damaged) {
        return new Damage(name, String.valueOf(damaged.getMessage()));
      }
    }
    return null;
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
