package io.github.skywalker.paxos.backup;

import com.google.common.io.ByteStreams;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.FeedEntries;
import io.github.skywalker.machine.feed.FeedStateReader;
import io.github.skywalker.paxos.backup.GroupCopier.Taken;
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
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The messages in a checkpoint, without their commands and outputs.
 *
 * @param hasLog whether it is a {@link CheckpointWithLog}. The image then lacks the effects of its
 *     log, which only the machines can compute.
 */
record SavedMessages(long instance, MessageImage image, boolean hasLog) {

  static final SavedMessages NONE = new SavedMessages(0, MessageImage.getDefaultInstance(), false);

  private interface Content {
    InputStream of(Item file) throws IOException;
  }

  static SavedMessages inBackup(GroupCopier copier, BackupManifest.Group group) throws IOException {
    if (group.instance() == 0) {
      return NONE;
    }
    GroupCheckpoints place = copier.placeOf(group.id());
    return read(
        place.manifest(group.instance()),
        file -> Files.newInputStream(place.directoryOf(group.instance()).resolve(file.name())));
  }

  static SavedMessages atSource(GroupCopier copier, Taken taken) throws IOException {
    if (taken.instance() == 0) {
      return NONE;
    }
    CheckpointManifest manifest =
        CheckpointManifest.decode(copier.readManifest(taken.group(), taken.instance()));
    return read(manifest, file -> copier.openFile(manifest, file));
  }

  /** Whether the checkpoint or the values of a group have a trace of messages. */
  static boolean occurIn(SavedGroup group) throws IOException {
    SavedGroup.SavedCheckpoint checkpoint = group.checkpoint();
    if (checkpoint != null) {
      Path files = checkpoint.place().directoryOf(checkpoint.manifest().instance());
      if (!read(checkpoint.manifest(), file -> Files.newInputStream(files.resolve(file.name())))
          .isEmpty()) {
        return true;
      }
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
    return step.hasDeliver() || step.hasAnswer() || step.hasBind();
  }

  private static SavedMessages read(CheckpointManifest manifest, Content content)
      throws IOException {
    MessageImage image = NONE.image;
    for (Item file : manifest.files()) {
      if (file.name().equals(FeedDirectory.STATE)) {
        image = outline(content, file);
      }
    }
    return new SavedMessages(manifest.instance(), image, CheckpointWithLog.describes(manifest));
  }

  private static MessageImage outline(Content content, Item file) throws IOException {
    try (InputStream state = content.of(file)) {
      try {
        return FeedStateReader.outline(state);
      } catch (InvalidProtocolBufferException malformed) {
        ByteStreams.exhaust(state); // A source reports damage with the last byte.
        throw malformed;
      }
    }
  }

  boolean isEmpty() {
    return image.equals(NONE.image);
  }

  /** Whether another checkpoint of the group is known to have the same messages. */
  boolean matches(@Nullable SavedMessages other) {
    return other != null
        && (instance == other.instance || (!hasLog && !other.hasLog && image.equals(other.image)));
  }
}
