package io.github.skywalker.paxos.backup;

import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.FeedEntries;
import io.github.skywalker.machine.feed.FeedStateReader;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;

/**
 * The messages in a checkpoint, without their commands and outputs.
 *
 * @param hasLog whether it is a {@link CheckpointWithLog}. The image then lacks the effects of its
 *     log, which only the machines can compute.
 */
record SavedMessages(long instance, MessageImage image, boolean hasLog) {

  static final SavedMessages NONE = new SavedMessages(0, MessageImage.getDefaultInstance(), false);

  static SavedMessages inBackup(GroupCopier copier, BackupManifest.Group group) throws IOException {
    if (group.instance() == 0) {
      return NONE;
    }
    GroupCheckpoints place = copier.placeOf(group.id());
    return read(place, place.manifest(group.instance()));
  }

  /** Whether the checkpoint or the values of a group have a trace of messages. */
  static boolean occurIn(SavedGroup group) throws IOException {
    SavedGroup.SavedCheckpoint checkpoint = group.checkpoint();
    if (checkpoint != null && !read(checkpoint.place(), checkpoint.manifest()).isEmpty()) {
      return true;
    }
    for (long instance = group.firstValue(); instance <= group.upTo(); instance++) {
      if (group.values().read(instance).entries().stream().anyMatch(SavedMessages::isOfMessage)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOfMessage(Entry entry) {
    if (entry.machine() != Entry.FEED) {
      return false;
    }
    FeedStep step = FeedEntries.stepOf(entry);
    return step.hasDeliver() || step.hasAnswer() || step.hasBind() || step.hasForward();
  }

  private static SavedMessages read(GroupCheckpoints place, CheckpointManifest manifest)
      throws IOException {
    MessageImage image = NONE.image;
    for (Item file : manifest.files()) {
      if (file.name().equals(FeedDirectory.STATE)) {
        try (InputStream state =
            Files.newInputStream(place.directoryOf(manifest.instance()).resolve(file.name()))) {
          image = FeedStateReader.outline(state);
        }
      }
    }
    return new SavedMessages(manifest.instance(), image, CheckpointWithLog.describes(manifest));
  }

  boolean isEmpty() {
    return image.equals(NONE.image);
  }
}
