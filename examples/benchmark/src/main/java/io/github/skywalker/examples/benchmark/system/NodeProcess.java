package io.github.skywalker.examples.benchmark.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.meter.Allocation;
import io.github.skywalker.examples.benchmark.meter.LiveHeap;
import io.github.skywalker.examples.benchmark.meter.ProcessCpu;
import io.github.skywalker.examples.benchmark.meter.ThreadTimes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The process of a {@link RemoteNode}. Answers each line of standard input until the input ends. It
 * runs one node after another.
 */
public final class NodeProcess {

  private final NodeStarter system;
  private final ProcessCpu cpu = new ProcessCpu();
  private final Allocation allocation = new Allocation();
  private @Nullable Endpoint node;

  private NodeProcess(NodeStarter system) {
    this.system = system;
  }

  public static void serve(NodeStarter system, InputStream in, PrintStream out) throws IOException {
    NodeProcess process = new NodeProcess(system);
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8));
    out.println(ChildProcess.READY);
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        out.println(process.answer(line));
      }
    } finally {
      process.closeNode();
    }
  }

  private String answer(String line) {
    int space = line.indexOf(' ');
    String word = space < 0 ? line : line.substring(0, space);
    String rest = line.substring(space + 1);
    try {
      switch (word) {
        case "open" -> openNode(List.of(rest.split("\t", -1)));
        case "close" -> closeNode();
        default -> {
          return answer(Objects.requireNonNull(node, "no node is open"), word, rest);
        }
      }
      return ChildProcess.READY;
    } catch (IOException | IllegalArgumentException failed) {
      return ChildProcess.trouble(failed);
    }
  }

  private void openNode(List<String> words) throws IOException {
    node =
        system.startNode(
            Integer.parseInt(words.get(0)),
            List.of(words.get(1).split(" ", -1)),
            WorkloadOptions.parse(words.subList(3, words.size())),
            Path.of(words.get(2)));
  }

  private void closeNode() throws IOException {
    Endpoint closing = node;
    node = null;
    if (closing != null) {
      closing.close();
    }
  }

  private String answer(Endpoint endpoint, String word, String rest) throws IOException {
    return switch (word) {
      case "led" -> join(endpoint.ledGroups());
      case "waiting" ->
          String.valueOf(((LocalNode) endpoint).groupsWithoutSuccessor(Integer.parseInt(rest)));
      case "hand-over" -> {
        endpoint.handOverToFirst();
        yield ChildProcess.READY;
      }
      case "begin" -> {
        endpoint.begin(Load.parse(rest));
        yield ChildProcess.READY;
      }
      case "take" -> endpoint.take().withCosts(cpu.takeNanos(), allocation.takeBytes()).toString();
      case "finish" -> {
        LoadTotals answers = endpoint.finish();
        yield join(answers.done()) + ";" + join(answers.unknown());
      }
      case "heap" -> String.valueOf(LiveHeap.bytes());
      case "threads" -> ThreadTimes.ofThisProcess().toString();
      case "digests" -> join(endpoint.digests().get(0));
      default -> ChildProcess.TROUBLE + "unknown request: " + word;
    };
  }

  private static String join(List<?> things) {
    return things.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  private static String join(long[] numbers) {
    return join(LongStream.of(numbers).boxed().toList());
  }
}
