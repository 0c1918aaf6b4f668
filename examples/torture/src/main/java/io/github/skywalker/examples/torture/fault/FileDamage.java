package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Fault;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.NodeProcess;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.node.ExitCodes;
import io.github.skywalker.examples.torture.node.NodeStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Damages files of a node that is down. After the restart the node must report or repair the
 * damage, and must never answer wrongly. A node that cannot continue is replaced by a new one, as
 * an operator would do.
 *
 * <p>The node is stopped normally first. After a kill the last write may be incomplete, and could
 * not be distinguished from damage.
 */
final class FileDamage {

  private static final int TRIES = 1000;
  private static final int WATCH_MILLIS = 1500;
  private static final int LOOK_MILLIS = 50;

  private final RunSettings settings;
  private final Cluster cluster;
  private final MembershipClient membership;
  private final NodeRecovery recovery;
  private final Results results;
  private final Random random;

  FileDamage(
      RunSettings settings,
      Cluster cluster,
      MembershipClient membership,
      NodeRecovery recovery,
      Results results,
      Random random) {
    this.settings = settings;
    this.cluster = cluster;
    this.membership = membership;
    this.recovery = recovery;
    this.results = results;
    this.random = random;
  }

  /** Damages a file of a node, restarts the node, and checks how the node reacts. */
  void damageAndRestart(Fault fault, int node) throws IOException, InterruptedException {
    if (cluster.nodes().size() < 3) {
      return;
    }
    cluster.stop(node);
    String what = damage(fault, node);
    recovery.start(node);
    NodeProcess process = cluster.process(node);
    process.expectEnd();
    if (process.awaitReady(Cluster.START_MILLIS)) {
      List<String> halts = watch(node);
      if (halts.isEmpty() && process.isAlive()) {
        results.note(what + ": node " + node + " continues");
        return;
      }
      results.note(what + ": node " + node + " continues, except for " + halts);
    } else if (process.isAlive()) {
      results.wrong(what + ": node " + node + " neither starts nor exits in time");
    } else if (process.exitCode() == ExitCodes.REFUSED) {
      results.note(what + ": node " + node + " refuses to start: " + recovery.lastLines(node));
    } else {
      results.wrong(
          what
              + ": node "
              + node
              + " exited with code "
              + process.exitCode()
              + ": "
              + recovery.lastLines(node));
    }
    replace(node);
  }

  /**
   * Waits until a group of the node halts, and returns the halted groups. Returns none if no group
   * halts within the time limit.
   */
  private List<String> watch(int node) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WATCH_MILLIS);
    List<String> halts = halts(node);
    while (halts.isEmpty() && System.nanoTime() < end) {
      Thread.sleep(LOOK_MILLIS);
      halts = halts(node);
    }
    return halts;
  }

  private List<String> halts(int node) {
    List<String> halts = new ArrayList<>();
    NodeStatus status = membership.statuses().get(node);
    if (status != null) {
      for (NodeStatus.Group group : status.groups()) {
        if (!group.halted().isEmpty()) {
          halts.add("group " + group.group() + " (" + group.halted() + ")");
        }
      }
    }
    return halts;
  }

  /** Replaces a node for good by a new one with a new id and an empty disk. */
  void replace(int node) throws IOException, InterruptedException {
    if (cluster.nodes().size() < 3) {
      return;
    }
    int fresh = cluster.make();
    recovery.start(fresh);
    recovery.restart(List.of(fresh));
    String why = membership.change(node, fresh, 30L * settings.leaseMillis());
    if (!why.isEmpty()) {
      results.note("node " + node + " is not completely replaced by " + fresh + ": " + why);
    }
    cluster.removeNode(node);
  }

  private String damage(Fault fault, int node) throws IOException {
    Path file = file(node);
    String name = cluster.data(node).relativize(file).toString();
    switch (fault) {
      case FLIPPED_BIT -> {
        long place = flipBit(file);
        return "bit flipped in byte " + place + " of " + name;
      }
      case CUT_FILE -> {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.truncate((long) (random.nextDouble() * lengthWithoutZeros(file)));
          return name + " cut to " + channel.size() + " bytes";
        }
      }
      case DELETED_FILE -> {
        Files.delete(file);
        return name + " deleted";
      }
      default -> {
        List<Integer> others = new ArrayList<>(cluster.nodes());
        others.remove((Integer) node);
        int other = others.get(random.nextInt(others.size()));
        Files.copy(file(other), file, StandardCopyOption.REPLACE_EXISTING);
        return name + " replaced by one of node " + other;
      }
    }
  }

  /**
   * Chooses a file: in most cases from the log, sometimes from a checkpoint, sometimes the metadata
   * of the node.
   */
  private Path file(int node) throws IOException {
    Path data = cluster.data(node);
    int draw = random.nextInt(6);
    List<Path> all = draw == 0 ? List.of() : files(data.resolve(draw == 1 ? "groups" : "log"));
    if (draw > 2) {
      all = all.stream().filter(file -> lengthWithoutZeros(file) > 0).toList();
    }
    return all.isEmpty() ? data.resolve("node.meta") : all.get(random.nextInt(all.size()));
  }

  private static List<Path> files(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /**
   * Returns the length of a file up to the last byte that is not zero. The files of the log are
   * preallocated with zeros.
   */
  private static long lengthWithoutZeros(Path file) {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (IOException unreadable) {
      return 0;
    }
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  /**
   * Flips a random bit, and returns the offset of its byte. Prefers a byte that is not zero,
   * because most of a new file is preallocated with zeros.
   */
  private long flipBit(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      long place = 0;
      for (int i = 0; i < TRIES; i++) {
        place = (long) (random.nextDouble() * channel.size());
        one.clear();
        channel.read(one, place);
        if (one.get(0) != 0) {
          break;
        }
      }
      one.put(0, (byte) (one.get(0) ^ 1 << random.nextInt(8)));
      one.rewind();
      channel.write(one, place);
      return place;
    }
  }
}
