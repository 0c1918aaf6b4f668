package io.github.skywalker.machine.feed;

import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import io.github.skywalker.storage.disk.Disk;
import java.util.function.Consumer;

/**
 * The storage for the events of one replica. Thread: any.
 *
 * @param onDamage is told if a file does not match its checksums
 */
public record FeedFiles(
    FeedDirectory directory, BlockCache cache, Consumer<ImmutableFileScan.Damage> onDamage) {
  Disk disk() {
    return directory.disk();
  }
}
