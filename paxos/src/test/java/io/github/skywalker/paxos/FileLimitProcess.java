package io.github.skywalker.paxos;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Jvm;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program that runs a node while the process has no file descriptors left. It opens files up to
 * the limit, proposes values, and prints {@code wrote N} when N values are executed. Then it starts
 * a second node with no free descriptor, with one, with two and so on, and prints {@code refused
 * with N: WHY} or {@code started with N} for each attempt.
 */
final class FileLimitProcess {

  /** A few values fill a segment. */
  private static final int VALUE_BYTES = 256 << 10;

  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int MAX_VALUE_BYTES = 300 << 10;

  /** The largest number of free descriptors to try, which is more than a node needs to start. */
  private static final int MAX_FREE = 24;

  private FileLimitProcess() {}

  /**
   * Starts the program with a limit for its open files.
   *
   * @param files the limit
   * @param ports the ports of the two nodes
   * @param proposals the number of values to propose after the limit is reached
   */
  static Process start(Path directory, int files, int[] ports, int proposals) throws IOException {
    return Jvm.of(FileLimitProcess.class, directory, ports[0], ports[1], proposals)
        .wrapper(List.of("/bin/sh", "-c", "ulimit -n " + files + " && exec \"$@\"", "sh"))
        .start();
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    loadClasses();
    Node node = PaxosNode.start(options(directory, 1, Integer.parseInt(arguments[1])));
    // This reaches a second segment, so all files that a node opens only once are open now.
    propose(node, 10);
    List<FileInputStream> open = openFilesUpToTheLimit();
    propose(node, Integer.parseInt(arguments[3]));
    System.out.println("wrote " + arguments[3]);
    open.addAll(openFilesUpToTheLimit()); // The log has closed some files.
    for (int free = 0; free < MAX_FREE; free++) {
      try {
        PaxosNode.start(options(directory, 2, Integer.parseInt(arguments[2]))).close();
        System.out.println("started with " + free);
      } catch (IOException e) {
        System.out.println("refused with " + free + ": " + e.getMessage());
      }
      open.remove(0).close();
    }
    for (FileInputStream each : open) {
      each.close();
    }
    node.close();
  }

  private static List<FileInputStream> openFilesUpToTheLimit() {
    List<FileInputStream> open = new ArrayList<>();
    try {
      while (true) {
        open.add(new FileInputStream("/dev/null"));
      }
    } catch (IOException noMore) {
      return open;
    }
  }

  private static void propose(Node node, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Status status = node.propose(0, new byte[VALUE_BYTES]).get().status();
      if (status != Status.OK) {
        throw new IllegalStateException(
            status + ": " + LocalReplica.of(node, 0).report().haltReason());
      }
    }
  }

  private static NodeOptions options(Path directory, int id, int port) {
    Member self = new Member(id, "127.0.0.1", port);
    return NodeOptions.builder()
        .self(self)
        .dataDirectory(directory.resolve("node-" + id))
        .segmentBytes(SEGMENT_BYTES)
        .diskReserveBytes(0)
        .group(
            GroupOptions.builder(0)
                .membership(Membership.founding(List.of(self)))
                .maxValueBytes(MAX_VALUE_BYTES)
                .maxProposalBytes(MAX_VALUE_BYTES)
                .machine(new TestCluster.Recorder())
                .build())
        .build();
  }

  /**
   * Loads all classes of the project. In a test, each class is a file, and loading it later would
   * need a descriptor.
   */
  private static void loadClasses() throws Exception {
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      Path root = Path.of(entry);
      if (Files.isDirectory(root) && !entry.contains("test-classes")) {
        List<Path> all;
        try (Stream<Path> found = Files.walk(root)) {
          all = found.filter(path -> path.toString().endsWith(".class")).toList();
        }
        for (Path each : all) {
          String name = root.relativize(each).toString().replace(File.separatorChar, '.');
          if (name.startsWith("io.github.skywalker.")) {
            String type = name.substring(0, name.length() - ".class".length());
            Class.forName(type, false, FileLimitProcess.class.getClassLoader());
          }
        }
      }
    }
  }
}
