package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.meter.ThreadTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A node in a child process, which receives and answers lines. */
public final class RemoteNode implements Endpoint {

  /** The longest wait for the open operations at the end of a load. */
  private static final Duration LONGEST_FINISH = Duration.ofMinutes(5);

  private final ChildProcess child;

  private RemoteNode(ChildProcess child) {
    this.child = child;
  }

  /** Starts a node in a process that has none; see {@link NodeStarter#startNode}. */
  public static RemoteNode open(
      ChildProcess child, int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(String.valueOf(id), String.join(" ", addresses), directory.toString()));
    words.addAll(WorkloadOptions.words(work));
    child.ask("open " + String.join("\t", words));
    return new RemoteNode(child);
  }

  @Override
  public void handOverToFirst() throws IOException {
    child.ask("hand-over");
  }

  @Override
  public List<Integer> ledGroups() throws IOException {
    return split(child.ask("led")).map(Integer::valueOf).toList();
  }

  /**
   * Counts the groups that have no master, or a given one, as far as this node knows. A successor
   * counts from its master entry on, even if its lease has not begun.
   */
  public int groupsWithoutSuccessor(int former) throws IOException {
    return Integer.parseInt(child.ask("waiting " + former));
  }

  @Override
  public void begin(Load load) throws IOException {
    child.ask("begin " + load);
  }

  @Override
  public Sample take() throws IOException {
    return Sample.parse(child.ask("take"));
  }

  @Override
  public LoadTotals finish() throws IOException {
    String[] parts = child.ask("finish", LONGEST_FINISH).split(";", -1);
    return new LoadTotals(longs(parts[0]), longs(parts[1]));
  }

  private static long[] longs(String text) {
    return split(text).flatMapToLong(word -> LongStream.of(Long.parseLong(word))).toArray();
  }

  @Override
  public List<List<Digest>> digests() throws IOException {
    return List.of(split(child.ask("digests")).map(Digest::parse).toList());
  }

  private static Stream<String> split(String line) {
    return line.isEmpty() ? Stream.of() : Stream.of(line.split(" ", -1));
  }

  /** Returns the processor time of each thread of the process so far. */
  public ThreadTimes threadTimes() throws IOException {
    return ThreadTimes.parse(child.ask("threads"));
  }

  /** Collects the garbage, and returns the size of the remaining objects. */
  public long heapBytes() throws IOException {
    return Long.parseLong(child.ask("heap"));
  }

  /** Lets the node close and its process exit, without waiting. */
  public void beginToClose() throws IOException {
    child.endInput();
  }

  /** Kills the process, which simulates a crash. */
  public void kill() {
    child.kill();
  }

  /** Closes the node, and waits for the end of its process. */
  public void exit() throws IOException {
    child.close();
  }

  /** Closes the node. Its process can then start another one. */
  @Override
  public void close() throws IOException {
    child.ask("close");
  }
}
