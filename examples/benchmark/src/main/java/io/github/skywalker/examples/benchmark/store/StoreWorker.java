package io.github.skywalker.examples.benchmark.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The process with the client of one store in a {@link StoreComparison}. It starts the servers.
 * Then it answers each line with a duration by a load of that length, and runs the {@link
 * FeedLoads} and the {@link SteadyLoads}.
 */
public final class StoreWorker implements Target {
  /** The request to write all keys. */
  static final String FILL = "fill";

  /** The request to read some keys. */
  static final String CHECK = "check";

  /** The first argument of a server in Java. Its directory, address and all addresses follow. */
  public static final String SERVER = "server";

  /** Starts a server in this process. */
  public interface ServerFactory {
    Closeable start(String address, List<String> addresses, Path directory) throws IOException;
  }

  private final Store store;
  private final DataSet data;
  private final Load load;
  private final SteadyLoads steady;

  private StoreWorker(Store store, DataSet data, int window, List<Closeable> servers) {
    this.steady = new SteadyLoads(store, data, servers);
    this.store = store;
    this.data = data;
    this.load =
        new Load(
            1, Collections.nCopies(window, List.of(0)), 0, 0, Workload.Consistency.LINEARIZABLE, 0);
  }

  /** Returns the arguments for {@link #serve}. */
  static List<String> arguments(Path directory, DataSet data, int window) {
    return Stream.of(directory, data.keys(), data.valueBytes(), window)
        .map(String::valueOf)
        .toList();
  }

  /** Runs the client, or one server of {@link #startServers}, until the standard input ends. */
  public static void serve(
      StoreSystem system, ServerFactory factory, List<String> arguments, PrintStream out)
      throws IOException {
    if (!arguments.get(0).equals(SERVER)) {
      serve(system, arguments, out);
      return;
    }
    Closeable server =
        factory.start(
            arguments.get(2), arguments.subList(3, arguments.size()), Path.of(arguments.get(1)));
    try (server) {
      out.println(ChildProcess.READY);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Runs the client until the standard input ends. */
  public static void serve(StoreSystem system, List<String> arguments, PrintStream out)
      throws IOException {
    DataSet data =
        new DataSet(Integer.parseInt(arguments.get(1)), Integer.parseInt(arguments.get(2)));
    List<Closeable> servers = new ArrayList<>();
    try (Store store = system.start(Files.createDirectories(Path.of(arguments.get(0))), servers)) {
      StoreWorker worker =
          new StoreWorker(store, data, Integer.parseInt(arguments.get(3)), servers);
      out.println(ChildProcess.READY);
      BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        out.println(worker.answer(line));
      }
    } catch (IOException failure) {
      out.println(ChildProcess.trouble(failure));
    } finally {
      Endpoints.close(servers);
    }
  }

  /** Starts three JVMs with the options of this one, and returns the addresses of their servers. */
  public static List<String> startServers(
      Class<?> main, Path directory, List<Closeable> servers, String... javaOptions)
      throws IOException {
    List<String> addresses =
        FreePorts.find(SystemUnderTest.NODES).stream().map(port -> "127.0.0.1:" + port).toList();
    for (int i = 0; i < addresses.size(); i++) {
      List<String> command = new ArrayList<>(JavaProcess.command());
      command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
      command.addAll(List.of(javaOptions));
      // A killed server leaves its copy of the native library of RocksDB behind.
      command.add("-Djava.io.tmpdir=" + directory);
      command.addAll(
          List.of(
              main.getName(), SERVER, directory.resolve("node-" + i).toString(), addresses.get(i)));
      command.addAll(addresses);
      servers.add(new Server(() -> ChildProcess.start(command)::kill));
    }
    return addresses;
  }

  private String answer(String line) throws IOException {
    if (line.startsWith(SteadyLoads.REQUEST)) {
      return steady.answer(line);
    }
    if (line.equals(FILL)) {
      new BulkWriter(store, data, System.err::println).fill();
      return ChildProcess.READY;
    }
    if (line.equals(CHECK)) {
      data.check(store);
      return ChildProcess.READY;
    }
    if (line.startsWith(FeedLoads.REQUEST) && store instanceof WatchedStore watched) {
      return new FeedLoads(watched, data, load.lanes().size()).answer(line);
    }
    Generator generator = new Generator(this, load);
    long cpuBefore = cpuNanos();
    long begun = System.nanoTime();
    generator.begin();
    Waiting.sleep(Durations.parse(line));
    var _ = generator.finish();
    long nanos = System.nanoTime() - begun;
    return new StoreTurn(nanos, generator.take().withCosts(cpuNanos() - cpuBefore, 0)).toString();
  }

  /** Returns the processor time of the client and the servers. */
  public static long cpuNanos() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.children())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toNanos)
        .sum();
  }

  /** Ignores the value: those of the generator are nearly equal, so a store could compress them. */
  @Override
  public void propose(int group, byte[] value, Done done) {
    var _ =
        store
            .put(List.of(data.randomPut()))
            .whenComplete(
                (result, failure) -> done.done(failure == null ? Fate.DONE : Fate.UNKNOWN));
  }

  @Override
  public void read(int group, Done done) {
    throw new UnsupportedOperationException("This load has no reads");
  }
}
