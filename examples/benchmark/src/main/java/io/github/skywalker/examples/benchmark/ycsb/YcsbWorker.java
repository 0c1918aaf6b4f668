package io.github.skywalker.examples.benchmark.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The process with the client of one system. It starts the servers, and serves a {@link
 * YcsbCluster}.
 */
public final class YcsbWorker {
  /** Separates the words of a request, because the name of a layout has spaces. */
  static final String SEPARATOR = "\t";

  static final String LAYOUTS = "layouts";
  static final String LOAD = "load";
  static final String RUN = "run";

  /** One way to keep rows in a system. The layouts of a system share no data. */
  public interface Layout {
    RowStore create() throws IOException;
  }

  /** A system whose three servers run in child processes. */
  public interface RowSystem {
    /**
     * Starts the servers, connects a client, and returns the layouts by their names.
     *
     * @param started receives all that the caller must close
     */
    Map<String, Layout> start(Path directory, List<Closeable> started) throws IOException;
  }

  private final Map<String, Layout> layouts;
  private final YcsbClient client;
  private final Map<String, RowStore> loaded = new HashMap<>();

  private YcsbWorker(Map<String, Layout> layouts, YcsbClient client) {
    this.layouts = new TreeMap<>(layouts);
    this.client = client;
  }

  /**
   * Runs until the standard input ends.
   *
   * @param arguments the directory, the numbers of records and threads, and whether to verify
   */
  public static void serve(RowSystem system, List<String> arguments, PrintStream out)
      throws IOException {
    YcsbClient client =
        new YcsbClient(
            Integer.parseInt(arguments.get(1)),
            Integer.parseInt(arguments.get(2)),
            Boolean.parseBoolean(arguments.get(3)));
    List<Closeable> started = new ArrayList<>();
    try {
      YcsbWorker worker = new YcsbWorker(system.start(Path.of(arguments.get(0)), started), client);
      out.println(ChildProcess.READY);
      BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        out.println(worker.answer(line.split(SEPARATOR, -1)));
      }
    } catch (IOException failure) {
      out.println(ChildProcess.trouble(failure));
    } finally {
      Endpoints.close(started);
    }
  }

  private String answer(String[] words) throws IOException {
    return switch (words[0]) {
      case LAYOUTS -> String.join(SEPARATOR, layouts.keySet());
      case LOAD -> {
        RowStore store = requireNonNull(layouts.get(words[1])).create();
        client.load(store);
        loaded.put(words[1], store);
        yield ChildProcess.READY;
      }
      case RUN ->
          client
              .run(
                  requireNonNull(loaded.get(words[1])),
                  Mix.valueOf(words[2]),
                  Duration.parse(words[3]),
                  Integer.parseInt(words[4]))
              .toLine();
      default -> throw new IOException("Unknown request " + words[0]);
    };
  }
}
