package io.github.skywalker.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.LevelDbIndex;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.ThreadLoop;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A data directory and its log on real files, opened like a node does. */
public final class RealNode implements Closeable {

  private static final int SEGMENT_BYTES = 4096;

  public final NodeDirectory directory;
  public final Journal journal;
  private final LevelDbIndex index;
  private final ThreadLoop background;

  private RealNode(
      NodeDirectory directory, Journal journal, LevelDbIndex index, ThreadLoop background) {
    this.index = index;
    this.directory = directory;
    this.journal = journal;
    this.background = background;
  }

  public static RealNode open(Path data) throws IOException {
    return open(data, 1);
  }

  public static RealNode open(Path data, int node) throws IOException {
    return open(data, node, new FileDisk());
  }

  public static RealNode open(Path data, int node, Disk disk) throws IOException {
    byte[] fresh = ("data of node " + node).getBytes(US_ASCII);
    NodeDirectory directory = NodeDirectory.open(disk, data, "cluster", node, fresh);
    ThreadLoop background = new ThreadLoop("background", Clock.SYSTEM);
    try {
      LevelDbIndex index = LevelDbIndex.open(data.resolve("index"), 0);
      Journal journal =
          Journal.open(
              disk,
              directory.logDirectory(),
              directory.dataId(),
              new JournalOptions(
                  SEGMENT_BYTES, 0, Long.MAX_VALUE, directory.hasLog(), directory::checkOwned),
              background,
              index,
              Progress.silent());
      directory.noteLog();
      return new RealNode(directory, journal, index, background);
    } catch (IOException | RuntimeException e) {
      background.close();
      directory.close();
      throw e;
    }
  }

  /** Ends without the final empty batch, like a killed process. */
  void kill() throws IOException {
    background.close();
    index.close(); // Windows cannot delete its files while they are open.
    directory.close();
  }

  @Override
  public void close() throws IOException {
    journal.close();
    background.close();
    directory.close();
  }

  /**
   * Returns the files in the order of their batches, and then those without any. A file that is
   * prepared late can be used after one with a higher name.
   */
  static List<Path> segments(Path data) throws IOException {
    Map<Path, Long> firstBatches = new TreeMap<>();
    try (Stream<Path> all = Files.list(data.resolve("log"))) {
      for (Path file : all.filter(path -> path.toString().endsWith(SegmentFile.SUFFIX)).toList()) {
        List<BatchFormat.Header> found = batches(file);
        firstBatches.put(file, found.isEmpty() ? Long.MAX_VALUE : found.get(0).number());
      }
    }
    return firstBatches.keySet().stream().sorted(Comparator.comparing(firstBatches::get)).toList();
  }

  static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 0x04;
    Files.write(file, bytes);
  }

  /** Returns the batches with intact headers in a file. */
  static List<BatchFormat.Header> batches(Path file) throws IOException {
    return JournalFixture.batches(Files.readAllBytes(file));
  }

  /** Returns the content of all files below a directory, by name. */
  public static Map<String, byte[]> contents(Path data) throws IOException {
    Map<String, byte[]> contents = new TreeMap<>();
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(data)) {
      all.filter(Files::isRegularFile).forEach(files::add);
    }
    for (Path file : files) {
      contents.put(data.relativize(file).toString(), Files.readAllBytes(file));
    }
    return contents;
  }
}
