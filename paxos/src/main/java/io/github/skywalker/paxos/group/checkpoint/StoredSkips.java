package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file with the skipped commands of a group. It repeats decisions that are in the log. */
public final class StoredSkips {
  private static final Logger log = LoggerFactory.getLogger(StoredSkips.class);

  private StoredSkips() {}

  /** Reads the list. A damaged file counts as empty: the replica finds the decisions again. */
  public static Skips read(GroupCheckpoints kept) throws IOException {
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
}
