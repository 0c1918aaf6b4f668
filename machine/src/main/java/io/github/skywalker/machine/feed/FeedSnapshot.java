package io.github.skywalker.machine.feed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.proto.FeedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The feed at one instance. Its names are relative to the directory of the whole checkpoint.
 * Thread: checkpoint loop.
 */
final class FeedSnapshot implements Checkpoint.Snapshot {
  private record Held(EventSegment segment, List<EventSegment.Block> blocks) {}

  private final @Nullable FeedFiles files;

  /** The state without the messages. */
  private final FeedImage image;

  private final HeldMessages messages;
  private final List<Held> held = new ArrayList<>();
  private final Set<String> linked = new HashSet<>();

  /** Keeps the messages and the files of the segments until {@link #close}. Thread: apply loop. */
  FeedSnapshot(
      @Nullable FeedFiles files,
      FeedImage image,
      HeldMessages messages,
      List<EventSegment> segments) {
    this.files = files;
    this.image = image;
    this.messages = messages;
    for (EventSegment segment : segments) {
      segment.hold();
      held.add(new Held(segment, List.copyOf(segment.blocks)));
    }
  }

  @Override
  public void writeTo(Path checkpoint) throws IOException {
    if (image.getSerializedSize() == 0 && messages.isEmpty()) {
      return;
    }
    FeedFiles place = requireNonNull(files, "A feed in memory has no checkpoints");
    place
        .directory()
        .writeState(
            checkpoint,
            state -> {
              image.writeTo(state);
              messages.writeTo(state);
            });
    for (int i = 0; i < held.size(); i++) {
      EventSegment segment = held.get(i).segment;
      if (segment.save(place, held.get(i).blocks, i + 1 < held.size(), checkpoint)) {
        linked.add(segment.name());
      }
    }
  }

  @Override
  public boolean isImmutable(String name) {
    return linked.contains(name);
  }

  @Override
  public void close() {
    held.forEach(each -> each.segment.release(files));
    held.clear();
    messages.close();
  }
}
