package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.PieceStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The directory with the events of one replica, and the names of its files in checkpoints. Its own
 * files are never synced, and never read by a later process: only their links and copies in
 * checkpoints are durable.
 *
 * <p>Thread: any.
 */
public final class FeedDirectory {
  private static final String NAME = "feed";
  private static final String EVENTS = NAME + "/events-";
  private static final int PIECE_BYTES = 128 << 10;

  /** The file of a checkpoint with the state of the feed. It is missing if that is empty. */
  public static final String STATE = NAME + "/state";

  private final Disk disk;
  private final Path directory;

  /** Names are not used again, because readers may still use the files of a replaced state. */
  private long created;

  /** Does not use the disk yet. */
  public FeedDirectory(GroupCheckpoints group) {
    this.disk = group.disk;
    this.directory = group.directory().resolve(NAME);
  }

  public Disk disk() {
    return disk;
  }

  /** The place for the feed between a close of the node and its next start. */
  public KeptFeed kept() {
    return new KeptFeed(disk, directory.resolveSibling(KeptFeed.NAME));
  }

  /** Returns the name of a new file. The first call deletes the files of earlier processes. */
  public synchronized Path newFile() throws IOException {
    if (created == 0) {
      DurableFiles.deleteTreeIfExists(disk, directory);
      DurableFiles.createDirectories(disk, directory);
    }
    return directory.resolve(Long.toString(++created));
  }

  /** Returns the name, in a manifest, of the file that begins with an event. */
  public static String eventsName(long first) {
    return EVENTS + first;
  }

  static boolean hasEvents(CheckpointManifest.Item file) {
    return file.name().startsWith(EVENTS);
  }

  /** Returns the file of a checkpoint that begins with an event. */
  public static Path eventsFile(Path checkpoint, long first) {
    return checkpoint.resolve(eventsName(first));
  }

  public interface StateWriter {
    void write(OutputStream state) throws IOException;
  }

  public interface StateReader<T> {
    T read(InputStream state) throws IOException;
  }

  /** Creates the directory in a new checkpoint, and writes the state. */
  public void writeState(Path checkpoint, StateWriter writer) throws IOException {
    disk.createDirectories(checkpoint.resolve(NAME));
    try (Disk.DiskFile file = disk.open(checkpoint.resolve(STATE))) {
      OutputStream state = new BufferedOutputStream(new FileStream(file), PIECE_BYTES);
      writer.write(state);
      state.flush();
    }
  }

  public static boolean hasState(Disk disk, Path checkpoint) throws IOException {
    return disk.exists(checkpoint.resolve(STATE));
  }

  /** Reads the state in a checkpoint. The reader gets no bytes if there is none. */
  public static <T> T readState(Disk disk, Path checkpoint, StateReader<T> reader)
      throws IOException {
    if (!hasState(disk, checkpoint)) {
      return reader.read(InputStream.nullInputStream());
    }
    try (Disk.DiskFile file = disk.open(checkpoint.resolve(STATE))) {
      long size = file.size();
      return reader.read(
          new PieceStream(
              size,
              offset -> {
                ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, size - offset));
                return Arrays.copyOf(piece.array(), file.read(piece, offset));
              }));
    }
  }

  private static final class FileStream extends OutputStream {
    private final Disk.DiskFile file;
    private long size;

    FileStream(Disk.DiskFile file) {
      this.file = file;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      file.write(ByteBuffer.wrap(bytes, offset, length).slice(), size);
      size += length;
    }
  }
}
