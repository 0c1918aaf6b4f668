package io.github.skywalker.examples.benchmark.ycsb;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.htrace.core.HTraceConfiguration;
import org.apache.htrace.core.Tracer;
import site.ycsb.ClientThread;
import site.ycsb.DB;
import site.ycsb.DBWrapper;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.measurements.exporter.MeasurementsExporter;
import site.ycsb.workloads.CoreWorkload;

/**
 * Runs the threads, workloads and measurements of YCSB's client. It replaces only the main method,
 * which ends the JVM after one run. The measurements are global, so a JVM has one run at a time.
 */
final class YcsbClient {
  private static final int UNLIMITED = 0;
  private static final double UNTHROTTLED = -1;

  private final Tracer tracer = new Tracer.Builder("YCSB").conf(HTraceConfiguration.EMPTY).build();
  private final int records;
  private final int threads;
  private final boolean verifies;
  private final Measurements measurements;

  YcsbClient(int records, int threads, boolean verifies) {
    this.records = records;
    this.threads = threads;
    this.verifies = verifies;
    Measurements.setProperties(new Properties());
    this.measurements = Measurements.getMeasurements();
  }

  /** Inserts all records, and checks that an update changes exactly one field. */
  void load(RowStore store) throws IOException {
    CoreWorkload workload = workload(Mix.C);
    Binding binding = new Binding(store, 0);
    List<ClientThread> clients = new ArrayList<>();
    for (int i = 0; i < Math.min(threads, records); i++) {
      int share = records / threads + (i < records % threads ? 1 : 0);
      clients.add(client(binding, false, workload, share));
    }
    join(start(clients));
    binding.finish();
    checkUpdate(store);
  }

  /** With {@code dataintegrity}, an update writes the former value, so YCSB cannot see its loss. */
  private static void checkUpdate(RowStore store) throws IOException {
    byte[] kept = {1};
    byte[] changed = {2, 3};
    Waiting.result("An insert", store.insert("probe", Map.of("a", kept, "b", kept, "c", kept)));
    Waiting.result("An update", store.update("probe", "b", changed));
    Map<String, byte[]> row = Waiting.result("A read", store.read("probe"));
    if (!Arrays.deepEquals(
        new Object[] {row.get("a"), row.get("b"), row.get("c")},
        new Object[] {kept, changed, kept})) {
      throw new IOException("An update has not changed exactly its field");
    }
  }

  /**
   * Runs a workload for a time.
   *
   * @param window 0 for YCSB's threads. Otherwise one thread keeps so many operations in flight,
   *     and the result has no latencies.
   * @throws IOException if an operation has failed, or has read a wrong value
   */
  Round run(RowStore store, Mix mix, Duration time, int window) throws IOException {
    CoreWorkload workload = workload(mix);
    Binding binding = new Binding(store, window);
    List<ClientThread> clients =
        Stream.generate(() -> client(binding, true, workload, UNLIMITED))
            .limit(window == 0 ? threads : 1)
            .toList();
    var _ = measurements.getSummary(); // Begins a new interval.
    long cpuBefore = StoreWorker.cpuNanos();
    long begun = System.nanoTime();
    List<Thread> running = start(clients);
    Waiting.sleep(time);
    workload.requestStop();
    join(running);
    binding.finish();
    long nanos = System.nanoTime() - begun;
    long cpuNanos = StoreWorker.cpuNanos() - cpuBefore;
    String summary = window == 0 ? measurements.getSummary() : "";
    checkStatuses();
    long operations = clients.stream().mapToLong(ClientThread::getOpsDone).sum();
    return new Round(
        operations * 1e9 / nanos,
        percentile99("READ", summary),
        percentile99("UPDATE", summary),
        cpuNanos / 1e3 / Math.max(1, operations));
  }

  /** Has the properties of YCSB's files workloada to workloadc. */
  private CoreWorkload workload(Mix mix) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("recordcount", String.valueOf(records));
    properties.setProperty("operationcount", String.valueOf(UNLIMITED));
    properties.setProperty("readallfields", "true");
    properties.setProperty("readproportion", String.valueOf(mix.readPercent() / 100.0));
    properties.setProperty("updateproportion", String.valueOf((100 - mix.readPercent()) / 100.0));
    properties.setProperty("requestdistribution", "zipfian");
    properties.setProperty("dataintegrity", String.valueOf(verifies));
    CoreWorkload workload = new CoreWorkload();
    try {
      workload.init(properties);
    } catch (WorkloadException invalid) {
      throw new IOException("YCSB refuses " + properties + ": " + invalid.getMessage(), invalid);
    }
    return workload;
  }

  private ClientThread client(DB binding, boolean isLoaded, CoreWorkload workload, int operations) {
    DB measured =
        new DBWrapper(binding, tracer) {
          @Override
          public void init() {} // It would print a line for each thread of each round.
        };
    return new ClientThread(
        measured,
        isLoaded,
        workload,
        new Properties(),
        operations,
        UNTHROTTLED,
        new CountDownLatch(1));
  }

  private static List<Thread> start(List<ClientThread> clients) {
    List<Thread> started = clients.stream().map(client -> new Thread(client, "ycsb")).toList();
    started.forEach(Thread::start);
    return started;
  }

  private static void join(List<Thread> started) throws IOException {
    for (Thread thread : started) {
      Waiting.join(thread);
    }
  }

  /** Returns milliseconds; 0 if the interval had no such operation. */
  private static double percentile99(String operation, String summary) {
    Matcher micros = Pattern.compile("\\[" + operation + ": [^]]* 99=(\\d+)").matcher(summary);
    return micros.find() ? Long.parseLong(micros.group(1)) / 1e3 : 0;
  }

  /** YCSB reports a wrong value only as a status of the operation VERIFY. */
  private void checkStatuses() throws IOException {
    measurements.exportMeasurements(
        new MeasurementsExporter() {
          @Override
          public void write(String operation, String name, int count) throws IOException {
            if (name.startsWith("Return=") && !name.equals("Return=OK")) {
              throw new IOException("YCSB reports [" + operation + "], " + name + ", " + count);
            }
          }

          @Override
          public void write(String operation, String name, long figure) {}

          @Override
          public void write(String operation, String name, double figure) {}

          @Override
          public void close() {}
        });
  }
}
