package io.github.skywalker.machine.feed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.proto.EventBlock;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.SegmentImage;
import io.github.skywalker.proto.StoredEvent;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consecutive blocks of events in one file. Events are deleted in whole segments.
 *
 * <p>Thread: apply loop for changes, with the lock of the {@link EventLog} for those of the list of
 * blocks. Any thread may read the file between {@link #hold} and {@link #release}.
 */
final class EventSegment {
  private static final Logger log = LoggerFactory.getLogger(EventSegment.class);

  /** The place of a block in the file. */
  static final class Block {
    final SegmentImage.Block image;
    final long offset;

    /** The content until the file has it. */
    volatile @Nullable EventBlock unwritten;

    Block(SegmentImage.Block image, long offset) {
      this.image = image;
      this.offset = offset;
    }
  }

  final EventPosition after;
  final long firstMillis;
  final List<Block> blocks = new ArrayList<>();
  long lastMillis;
  long bytes;

  /** Whether a subscriber has read here while this was one of the two oldest segments. */
  boolean isRead;

  /** Whether the segment stays only for such a subscriber. */
  boolean isOverdue;

  private final AtomicInteger users = new AtomicInteger(1);
  private volatile @Nullable Path file;
  private volatile int writtenBlocks;

  /** Whether a checkpoint has verified the complete file. Rule C12 covers it from then on. */
  private volatile boolean isVerified;

  EventSegment(EventPosition after, long firstMillis) {
    this.after = after;
    this.firstMillis = firstMillis;
  }

  /** The name of the file in a checkpoint. */
  String name() {
    return FeedDirectory.eventsName(after.getNumber() + 1);
  }

  long last() {
    return blocks.get(blocks.size() - 1).image.getLast();
  }

  void add(EventBlock content) {
    StoredEvent last = content.getEvents(content.getEventsCount() - 1);
    byte[] encoded = content.toByteArray();
    add(SegmentImage.Block.newBuilder()
                .setLast(last.getNumber())
                .setBytes(encoded.length)
                .setCrc(Checksum.of(encoded))
                .build())
            .unwritten =
        content;
    lastMillis = last.getMillis();
  }

  private Block add(SegmentImage.Block image) {
    Block block = new Block(image, bytes);
    blocks.add(block);
    bytes += image.getBytes();
    return block;
  }

  long unwrittenBytes() {
    return writtenBlocks == blocks.size() ? 0 : bytes - blocks.get(writtenBlocks).offset;
  }

  /** Moves the new blocks from memory to the file. Can be repeated after a failure. */
  void write(FeedFiles files) throws IOException {
    Path path = file == null ? files.directory().newFile() : file;
    file = path;
    try (Disk.DiskFile open = files.disk().open(path)) {
      for (int i = writtenBlocks; i < blocks.size(); i++) {
        Block block = blocks.get(i);
        EventBlock content = requireNonNull(block.unwritten);
        open.write(ByteBuffer.wrap(content.toByteArray()), block.offset);
        files.cache().put(block, content);
        block.unwritten = null;
        writtenBlocks = i + 1;
      }
    }
  }

  /** Returns the verified bytes of a block. */
  byte[] read(FeedFiles files, Block block) throws IOException {
    EventBlock content = block.unwritten;
    return content != null ? content.toByteArray() : read(files, requireNonNull(file), block);
  }

  private byte[] read(FeedFiles files, Path path, Block block) throws IOException {
    byte[] content = new byte[block.image.getBytes()];
    try (Disk.DiskFile open = files.disk().open(path)) {
      open.read(ByteBuffer.wrap(content), block.offset);
      if (Checksum.of(content) != block.image.getCrc()) {
        throw new DamagedException(path + " has a wrong checksum at byte " + block.offset);
      }
      return content;
    } catch (DamagedException damaged) {
      files
          .onDamage()
          .accept(new ImmutableFileScan.Damage(name(), String.valueOf(damaged.getMessage())));
      throw damaged;
    }
  }

  void hold() {
    users.incrementAndGet();
  }

  /** The last user deletes the file. The log itself is the first user. */
  void release(@Nullable FeedFiles files) {
    if (users.decrementAndGet() == 0 && files != null && file != null) {
      try {
        files.disk().delete(file);
      } catch (IOException failed) {
        log.warn("The old events in {} cannot be deleted: {}", file, failed.toString());
      }
    }
  }

  /* Checkpoints. */

  SegmentImage image() {
    SegmentImage.Builder image =
        SegmentImage.newBuilder()
            .setAfter(after)
            .setFirstMillis(firstMillis)
            .setLastMillis(lastMillis);
    blocks.forEach(block -> image.addBlocks(block.image));
    return image.build();
  }

  /**
   * Puts the first blocks into a checkpoint.
   *
   * @param isComplete whether the segment gets no further blocks
   * @return whether the file is linked
   */
  boolean save(FeedFiles files, List<Block> saved, boolean isComplete, Path checkpoint)
      throws IOException {
    Path target = FeedDirectory.eventsFile(checkpoint, after.getNumber() + 1);
    if (isComplete
        && writtenBlocks == saved.size()
        && files.disk().link(requireNonNull(file), target)) {
      for (int i = 0; i < saved.size() && !isVerified; i++) {
        var _ = read(files, saved.get(i));
      }
      isVerified = true;
      return true;
    }
    try (Disk.DiskFile copy = files.disk().open(target)) {
      for (Block block : saved) {
        copy.write(ByteBuffer.wrap(read(files, block)), block.offset);
      }
    }
    return false;
  }

  /** Takes a segment from a checkpoint. One that gets further blocks is copied. */
  static EventSegment load(FeedFiles files, SegmentImage image, boolean isComplete, Path checkpoint)
      throws IOException {
    EventSegment segment = new EventSegment(image.getAfter(), image.getFirstMillis());
    segment.lastMillis = image.getLastMillis();
    image.getBlocksList().forEach(segment::add);
    Path source = FeedDirectory.eventsFile(checkpoint, image.getAfter().getNumber() + 1);
    Path own = files.directory().newFile();
    segment.file = own;
    segment.writtenBlocks = segment.blocks.size();
    segment.isVerified = isComplete && files.disk().link(source, own);
    if (!segment.isVerified) {
      try (Disk.DiskFile copy = files.disk().open(own)) {
        for (Block block : segment.blocks) {
          copy.write(ByteBuffer.wrap(segment.read(files, source, block)), block.offset);
        }
      }
    }
    return segment;
  }
}
