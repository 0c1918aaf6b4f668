package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.examples.torture.node.MasterReport;
import io.github.skywalker.examples.torture.node.NodeOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/** The nodes of a run, with their processes, directories and disks. */
public final class Cluster {

  /** The time limit for the start of a node on a busy machine. */
  public static final int START_MILLIS = 60_000;

  private static final int STOP_MILLIS = 20_000;

  /** The size above which the files of a removed node are deleted, while the run has no error. */
  private static final long MAX_KEPT_BYTES = 384L << 20;

  private final RunSettings settings;
  private final Results results;
  private final Optional<FaultyDisk> faultyDisk;
  private final Masterships masterships = new Masterships();
  private final SortedMap<Integer, NodeProcess> processes = new ConcurrentSkipListMap<>();
  private final SortedMap<Integer, MemoryDisk> disks = new ConcurrentSkipListMap<>();
  private final SortedMap<Integer, FaultyDisk.Control> controls = new ConcurrentSkipListMap<>();

  /** The nodes whose latest process has exited and was judged. */
  private final Set<Integer> judged = new HashSet<>();

  private boolean canMount = true;
  private int newest;
  private boolean ended;

  public final Service service;
  public final Proxy proxy;
  public final Incidents incidents;

  public Cluster(RunSettings settings, Addresses addresses, Service service, Results results)
      throws IOException {
    this.settings = settings;
    this.results = results;
    this.service = service;
    this.proxy = new Proxy(addresses, settings.seed());
    this.incidents = new Incidents(service::isRefusal, results);
    this.faultyDisk = settings.loseUnsynced() ? faultyDisk() : Optional.empty();
  }

  /** Creates the directories and disks of the founding members. */
  public void createFoundingMembers() throws IOException {
    for (int node = 1; node <= settings.nodes(); node++) {
      make();
    }
  }

  private Optional<FaultyDisk> faultyDisk() {
    try {
      return Optional.of(FaultyDisk.compile(settings.directory()));
    } catch (IOException failure) {
      results.note("cannot simulate disk faults: " + failure.getMessage());
      return Optional.empty();
    }
  }

  /** Whether a fault can be caused on this computer. */
  public boolean canHave(Fault fault) {
    return switch (fault.needs()) {
      case NOTHING -> true;
      case GCC -> faultyDisk.isPresent();
      case MOUNT_OR_GCC -> canMount || faultyDisk.isPresent();
    };
  }

  /** Creates the directory and the disk of a new node. Returns its id, which no node had before. */
  public synchronized int make() throws IOException {
    checkNotEnded();
    int node = ++newest;
    proxy.add(node);
    Files.createDirectories(disk(node));
    Files.writeString(hosts(node), Addresses.hosts(node));
    if (canMount) {
      try {
        disks.put(node, MemoryDisk.at(disk(node), service.diskMebibytes()));
      } catch (IOException refused) {
        canMount = false;
        results.note("cannot mount a separate disk for each node: " + refused.getMessage());
      }
    }
    Files.createDirectories(data(node));
    if (faultyDisk.isPresent()) {
      controls.put(node, faultyDisk.get().control(node));
    }
    return node;
  }

  private Path disk(int node) {
    return settings.directory().resolve("node-" + node);
  }

  /** Returns the data directory of a node. */
  public Path data(int node) {
    return disk(node).resolve("data");
  }

  private Path hosts(int node) {
    return settings.directory().resolve("node-" + node + ".hosts");
  }

  private Path log(int node) {
    return settings.directory().resolve("node-" + node + ".log");
  }

  /**
   * Starts a node without waiting for it.
   *
   * @param keepPercent the percentage of its unsynced data that survives SIGKILL
   * @throws BrokenCluster if the node has exited unexpectedly too often
   */
  public synchronized void start(int node, int keepPercent)
      throws IOException, InterruptedException {
    checkNotEnded();
    NodeProcess former = processes.get(node);
    if (former != null && former.isAlive()) {
      throw new IllegalStateException(former + " is still running");
    }
    reportUnexpectedExits();
    incidents.starting(node);
    judged.remove(node);
    // A killed process leaves the native libraries that it has extracted.
    FileTrees.delete(temporary(node));
    Files.createDirectories(temporary(node));
    Map<String, String> environment =
        faultyDisk.isPresent()
            ? faultyDisk.get().environment(node, data(node), keepPercent)
            : Map.of();
    processes.put(
        node,
        new NodeProcess(
            node,
            command(node),
            environment,
            log(node),
            service::isReady,
            line -> processLine(node, line)));
  }

  private Path temporary(int node) {
    return settings.directory().resolve("node-" + node + ".tmp");
  }

  /** Returns whether the line belongs in the log file. */
  private boolean processLine(int node, String line) {
    incidents.printed(node, line);
    Optional<MasterReport> report = NodeOutput.parseMasterReport(node, line);
    report.ifPresent(masterships::add);
    return report.isEmpty();
  }

  private List<String> command(int node) {
    List<Integer> contacts =
        node <= settings.nodes()
            ? IntStream.rangeClosed(1, settings.nodes()).boxed().toList()
            : nodes().stream().filter(other -> other != node).toList();
    List<String> command = new ArrayList<>(java(settings));
    command.add("-Djava.io.tmpdir=" + temporary(node));
    command.add("-Djdk.net.hosts.file=" + hosts(node));
    command.addAll(service.command(node, data(node), contacts, canMount));
    return command;
  }

  /** Returns the first words of the command for any JVM that runs the service. */
  public static List<String> java(RunSettings settings) {
    return List.of(
        JavaProcess.java(),
        "-Xmx" + settings.service().heapMebibytes() + "m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:ErrorFile=" + settings.directory().resolve("crash-%p.log"));
  }

  /** Returns the node at a place in the sorted {@link #nodes}. Higher places wrap around. */
  public int nodeAt(int place) {
    List<Integer> all = List.copyOf(nodes());
    return all.get(place % all.size());
  }

  /** Returns the latest process of a node; empty if the node has been removed. */
  public Optional<NodeProcess> findProcess(int node) {
    return Optional.ofNullable(processes.get(node));
  }

  /** Returns a random one of the {@link #nodes}. */
  public int anyNode(Random random) {
    List<Integer> all = List.copyOf(nodes());
    return all.get(random.nextInt(all.size()));
  }

  /** Returns the nodes that have a process, which may have exited. */
  public SortedSet<Integer> nodes() {
    return new TreeSet<>(processes.keySet());
  }

  /** Returns the latest process of a node. */
  public NodeProcess process(int node) {
    return findProcess(node)
        .orElseThrow(() -> new IllegalArgumentException("There is no node " + node));
  }

  /** Kills a node and removes it from the cluster for good. */
  public void removeNode(int node) throws IOException, InterruptedException {
    NodeProcess process = process(node);
    process.kill();
    process.awaitEnd();
    reportUnexpectedExits();
    processes.remove(node);
    release(node);
  }

  /** Frees the memory that the disk of a removed node takes. A long run removes many nodes. */
  private synchronized void release(int node) throws IOException {
    FileTrees.delete(temporary(node));
    if (results.passed() && FileTrees.size(data(node)) > MAX_KEPT_BYTES) {
      FileTrees.delete(data(node));
    }
    MemoryDisk disk = disks.get(node);
    if (disk != null) {
      disk.closeAndKeepFiles();
      disks.remove(node);
    }
  }

  /** Deletes all data of a node whose process has exited. */
  public void emptyDisk(int node) throws IOException {
    incidents.diskEmptied(node);
    FileTrees.delete(data(node));
    Files.createDirectories(data(node));
  }

  /** Stops a node normally. */
  public void stop(int node) throws IOException, InterruptedException {
    if (!process(node).stop(STOP_MILLIS)) {
      results.wrong("node " + node + " did not stop within " + STOP_MILLIS + " ms");
    }
    reportUnexpectedExits();
  }

  /** Returns the disk of a node, if the node has its own. */
  public Optional<MemoryDisk> memoryDisk(int node) {
    return Optional.ofNullable(disks.get(node));
  }

  /** Returns the object that causes disk faults on a node, if this machine supports it. */
  public Optional<FaultyDisk.Control> control(int node) {
    return Optional.ofNullable(controls.get(node));
  }

  public Masterships masterships() {
    return masterships;
  }

  /**
   * Judges each process that has exited, once, and reports the unexpected exits. After SIGKILL, it
   * also removes the unsynced ends of the files.
   */
  public synchronized void reportUnexpectedExits() throws IOException, InterruptedException {
    for (Map.Entry<Integer, NodeProcess> each : processes.entrySet()) {
      int node = each.getKey();
      if (!ended && !each.getValue().isAlive() && judged.add(node)) {
        Exit exit = each.getValue().exit();
        incidents.exited(node, exit, log(node));
        FaultyDisk.Control control = controls.get(node);
        if (control != null) {
          control.endProcess(data(node), exit.request() == Exit.Request.KILL);
        }
      }
    }
  }

  private void checkNotEnded() throws IOException {
    if (ended) {
      throw new IOException("the run has ended");
    }
  }

  /**
   * Kills all nodes and unmounts their disks. No node can be started afterwards. Further calls do
   * nothing.
   *
   * @param keepData whether to keep the data of the nodes in the directory of the run
   * @throws IOException if a disk could not be unmounted, or the proxy has failed
   */
  public synchronized void end(boolean keepData) throws IOException {
    ended = true;
    processes.values().forEach(NodeProcess::kill);
    try {
      for (NodeProcess process : processes.values()) {
        process.awaitEnd();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    service.close();
    List<String> failures = new ArrayList<>();
    try {
      proxy.close();
    } catch (IOException failed) {
      failures.add(String.valueOf(failed.getMessage()));
    }
    for (Map.Entry<Integer, MemoryDisk> each : disks.entrySet()) {
      try {
        if (keepData) {
          each.getValue().closeAndKeepFiles();
        } else {
          each.getValue().close();
        }
      } catch (IOException failed) {
        failures.add(
            disk(each.getKey()) + " is still mounted, with the data of its node: " + failed);
      }
    }
    disks.clear();
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
  }
}
