package io.github.skywalker.examples.benchmark.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.meter.Allocation;
import io.github.skywalker.examples.benchmark.meter.ProcessCpu;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The process of a {@link RemoteNode}. Answers each line of standard input until the input ends.
 */
public final class NodeProcess {

  private final LocalNode endpoint;
  private final ProcessCpu cpu = new ProcessCpu();
  private final Allocation allocation = new Allocation();

  private NodeProcess(LocalNode endpoint) {
    this.endpoint = endpoint;
  }

  public static void serve(LocalNode endpoint, InputStream in, PrintStream out) throws IOException {
    NodeProcess process = new NodeProcess(endpoint);
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8));
    out.println(ChildProcess.READY);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      int space = line.indexOf(' ');
      String word = space < 0 ? line : line.substring(0, space);
      out.println(process.answer(word, line.substring(space + 1)));
    }
  }

  private String answer(String word, String rest) {
    return switch (word) {
      case "led" -> join(endpoint.ledGroups());
      case "waiting" -> String.valueOf(endpoint.groupsWithoutSuccessor(Integer.parseInt(rest)));

      case "begin" -> {
        endpoint.begin(Load.parse(rest));
        yield ChildProcess.READY;
      }
      case "take" -> endpoint.take().withCosts(cpu.takeNanos(), allocation.takeBytes()).toString();
      case "finish" -> {
        LoadTotals answers = endpoint.finish();
        yield join(answers.done()) + ";" + join(answers.unknown());
      }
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
