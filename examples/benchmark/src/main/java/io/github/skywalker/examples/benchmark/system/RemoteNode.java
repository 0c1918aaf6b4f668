package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A node in a child process, which receives and answers lines. */
public final class RemoteNode implements Endpoint {

  private static final String MAIN_CLASS = "io.github.skywalker.examples.benchmark.Main";

  private final ChildProcess child;

  private RemoteNode(ChildProcess child) {
    this.child = child;
  }

  public static RemoteNode start(
      Member self, List<Member> members, Workload work, Path directory, String... flags)
      throws IOException {
    List<String> command = new ArrayList<>(ChildProcess.java());
    command.add(MAIN_CLASS);
    command.addAll(
        List.of("node", "--id", String.valueOf(self.nodeId()), "--directory", "" + directory));
    command.addAll(
        List.of("--members", String.join(",", members.stream().map(Member::toString).toList())));
    command.addAll(WorkloadOptions.words(work));
    command.addAll(List.of(flags));
    return new RemoteNode(ChildProcess.start(command));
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
    String[] parts = child.ask("finish").split(";", -1);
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

  /** Lets the node close, without waiting for its end. */
  public void beginToClose() throws IOException {
    child.endInput();
  }

  /** Kills the process, which simulates a crash. */
  public void kill() {
    child.kill();
  }

  @Override
  public void close() throws IOException {
    child.close();
  }
}
