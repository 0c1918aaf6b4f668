package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.torture.node.NodeOutput;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/** The nodes of a run, with their processes, directories and disks. */
public final class Cluster {

  /** The time limit for the start of a node on a busy machine. */
  public static final int START_MILLIS = 60_000;

  private static final String MAIN_CLASS = "io.github.skywalker.examples.torture.Main";
  private static final int MOUNT_MEBIBYTES = 384;
  private static final long RESERVE_BYTES = 16L << 20;
  private static final int STOP_MILLIS = 20_000;

  private final RunSettings settings;
  private final Results results;
  private final Optional<FaultyDisk> faultyDisk;
  private final Masterships masterships = new Masterships();
  private final SortedMap<Integer, NodeProcess> processes = new ConcurrentSkipListMap<>();
  private final SortedMap<Integer, MemoryDisk> disks = new ConcurrentSkipListMap<>();
  private final SortedMap<Integer, FaultyDisk.Control> controls = new ConcurrentSkipListMap<>();
  private final List<Member> founding = new ArrayList<>();
  private boolean canMount = true;
  private int newest;
  private boolean ended;

  public final Addresses addresses;
  public final Proxy proxy;

  public Cluster(RunSettings settings, Results results) throws IOException {
    this.settings = settings;
    this.results = results;
    this.addresses = Addresses.find();
    this.proxy = new Proxy(addresses, settings.seed());
    this.faultyDisk = settings.loseUnsynced() ? faultyDisk() : Optional.empty();
    for (int node = 1; node <= settings.nodes(); node++) {
      founding.add(addresses.member(node));
    }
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
        disks.put(node, MemoryDisk.at(disk(node), MOUNT_MEBIBYTES));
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

  /** Returns the log file of a node. */
  public Path log(int node) {
    return settings.directory().resolve("node-" + node + ".log");
  }

  /**
   * Starts a node without waiting for it.
   *
   * @param keepPercent the percentage of its unsynced data that survives SIGKILL
   */
  public synchronized void start(int node, int keepPercent) throws IOException {
    checkNotEnded();
    NodeProcess former = processes.get(node);
    if (former != null && former.isAlive()) {
      throw new IllegalStateException(former + " is still running");
    }
    Map<String, String> environment =
        faultyDisk.isPresent()
            ? faultyDisk.get().environment(node, data(node), keepPercent)
            : Map.of();
    processes.put(
        node,
        new NodeProcess(
            node, command(node), environment, log(node), line -> processLine(node, line)));
  }

  private void processLine(int node, String line) {
    NodeOutput.parseMasterReport(node, line).ifPresent(masterships::add);
    if (NodeOutput.isHalted(line)) {
      results.halted(node, line);
    }
  }

  private List<String> command(int node) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx192m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:ErrorFile=" + settings.directory().resolve("crash-%p.log"),
            "-Dlogback.configurationFile=logback.xml",
            "-Djdk.net.hosts.file=" + hosts(node)));
    String classPath = System.getProperty("java.class.path");
    command.add("-cp");
    command.add(
        settings.classPathFront().isEmpty()
            ? classPath
            : settings.classPathFront() + File.pathSeparator + classPath);
    command.add(MAIN_CLASS);
    command.add("node");
    boolean founds = node <= settings.nodes();
    command.addAll(
        List.of(
            "--self=" + addresses.member(node),
            (founds ? "--founding=" : "--seeds=") + words(founding),
            "--groups=" + settings.groups(),
            "--data=" + data(node),
            "--clients="
                + addresses.clients(node).getHostString()
                + ":"
                + addresses.clients(node).getPort(),
            "--lease-ms=" + settings.leaseMillis(),
            "--timeout-ms=" + 2 * settings.leaseMillis(),
            "--checkpoint-instances=" + settings.checkpointInstances(),
            "--kept-instances=" + settings.keptInstances(),
            "--reserve-bytes=" + (canMount ? RESERVE_BYTES : 0)));
    return command;
  }

  private static String words(List<Member> members) {
    return String.join(",", members.stream().map(Member::toString).toList());
  }

  /** Returns the nodes that have a process, which may have exited. */
  public SortedSet<Integer> nodes() {
    return new TreeSet<>(processes.keySet());
  }

  /** Returns the latest process of a node. */
  public NodeProcess process(int node) {
    NodeProcess process = processes.get(node);
    if (process == null) {
      throw new IllegalArgumentException("There is no node " + node);
    }
    return process;
  }

  /** Kills a node and removes it from the cluster for good. */
  public void removeNode(int node) throws InterruptedException {
    reportUnexpectedExits();
    NodeProcess process = process(node);
    process.kill();
    process.awaitEnd();
    processes.remove(node);
  }

  /** Stops a node normally. */
  public void stop(int node) throws InterruptedException {
    reportUnexpectedExits();
    if (!process(node).stop(STOP_MILLIS)) {
      results.wrong("node " + node + " did not stop within " + STOP_MILLIS + " ms");
    }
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

  /** Reports processes that have exited unexpectedly. */
  public void reportUnexpectedExits() {
    processes.forEach(
        (node, process) -> {
          if (process.hasFailed()) {
            process.expectEnd();
            results.wrong(
                process
                    + " has exited unexpectedly, with code "
                    + process.exitCode()
                    + "; see "
                    + log(node));
          }
        });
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
   * @throws IOException if a disk could not be unmounted; the message names it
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
    proxy.close();
    List<String> failures = new ArrayList<>();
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
