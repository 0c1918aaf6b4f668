package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Fault;
import io.github.skywalker.examples.torture.cluster.FileTrees;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.service.ledger.LedgerService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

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

  private final Cluster cluster;
  private final MembershipClient membership;
  private final NodeRecovery recovery;
  private final Results results;
  private final Random random;

  FileDamage(
      Cluster cluster,
      MembershipClient membership,
      NodeRecovery recovery,
      Results results,
      Random random) {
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
    recovery.awaitRepairs();
    cluster.stop(node);
    String what =
        fault == Fault.DAMAGED_TABLE ? damageTable(node) : damage(fault, node, file(node));
    cluster.incidents.filesDamaged(node);
    recovery.start(node);
    String outcome = what + ": node " + node;
    if (!recovery.awaitStart(node)) {
      results.note(outcome + " does not start: " + cluster.process(node).lastLines());
      recovery.replace(node);
      return;
    }
    List<String> halts = watch(node);
    if (!cluster.process(node).isAlive()) {
      results.note(outcome + " starts and exits: " + cluster.process(node).lastLines());
      recovery.restart(List.of(node));
    } else if (halts.isEmpty()) {
      results.note(outcome + " continues");
    } else {
      results.note(outcome + " continues, except for " + halts);
      if (!(cluster.service instanceof LedgerService)) {
        recovery.replace(node);
      }
    }
    recovery.awaitRepairs();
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
    for (GroupStatus group : membership.statuses().getOrDefault(node, List.of())) {
      if (!group.halted().isEmpty()) {
        halts.add("group " + group.group() + " (" + group.halted() + ")");
      }
    }
    return halts;
  }

  /**
   * Damages a table in place, so that all its hard links have the damage. It is mostly one that a
   * database shares with a checkpoint, because only another node can repair that.
   */
  private String damageTable(int node) throws IOException {
    List<Path> tables = new ArrayList<>();
    for (Path file : cluster.service.ownFiles(cluster.data(node))) {
      if (isTable(file) && links(file) > 1) {
        tables.add(file);
      }
    }
    if (tables.isEmpty() || random.nextInt(4) == 0) {
      tables = FileTrees.files(cluster.data(node)).stream().filter(FileDamage::isTable).toList();
    }
    if (tables.isEmpty()) {
      return "there is no table to damage";
    }
    Path table = tables.get(random.nextInt(tables.size()));
    Fault how = random.nextInt(4) == 0 ? Fault.CUT_FILE : Fault.FLIPPED_BIT;
    return damage(how, node, table) + " (links: " + links(table) + ")";
  }

  private static int links(Path file) throws IOException {
    return (Integer) Files.getAttribute(file, "unix:nlink");
  }

  private static boolean isTable(Path file) {
    return file.toString().endsWith(".sst");
  }

  private String damage(Fault fault, int node, Path file) throws IOException {
    if (!isTable(file) && !cluster.service.ownFiles(cluster.data(node)).contains(file)) {
      recovery.allowLoss(node);
    }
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
        others.remove(/* element */ (Integer) node);
        int other = others.get(random.nextInt(others.size()));
        return name + " replaced by " + copyAnyFile(other, file) + " of node " + other;
      }
    }
  }

  /** Copies a file of a running node over another file, and returns its name. */
  private Path copyAnyFile(int node, Path target) throws IOException {
    for (int tries = 1; ; tries++) {
      Path source = file(node);
      try {
        Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
        return cluster.data(node).relativize(source);
      } catch (NoSuchFileException deletedByTheNode) {
        if (tries == TRIES) {
          throw deletedByTheNode;
        }
      }
    }
  }

  /**
   * Chooses a file. If the service has files of its own, it takes one of them in half of the cases.
   * Otherwise the file is mostly from the log, sometimes from a checkpoint, and sometimes the
   * metadata of the node.
   */
  private Path file(int node) {
    Path library = cluster.service.libraryDirectory(cluster.data(node));
    List<Path> own = cluster.service.ownFiles(cluster.data(node));
    if (!own.isEmpty() && random.nextBoolean()) {
      return own.get(random.nextInt(own.size()));
    }
    int draw = random.nextInt(6);
    List<Path> all =
        draw == 0 ? List.of() : FileTrees.files(library.resolve(draw == 1 ? "groups" : "log"));
    if (draw > 2) {
      all = all.stream().filter(file -> lengthWithoutZeros(file) > 0).toList();
    }
    return all.isEmpty() ? library.resolve("node.meta") : all.get(random.nextInt(all.size()));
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
