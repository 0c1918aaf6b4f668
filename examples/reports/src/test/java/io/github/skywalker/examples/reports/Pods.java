package io.github.skywalker.examples.reports;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Platform;
import io.github.skywalker.util.SelfSigned;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Runs the executable jar as a {@link Manifest} says. Each pod gets a new loopback address and an
 * empty directory, and a hosts file takes the place of the DNS server.
 */
final class Pods implements AutoCloseable {
  static final Path JAR = Path.of("target/reports-app.jar").toAbsolutePath();
  static final List<String> BUILT_RELEASE = List.of("-jar", JAR.toString());

  /** The arguments that select the program of the next pods. */
  List<String> release = BUILT_RELEASE;

  final ServiceProcesses processes;

  private final Manifest manifest;
  private final Path directory;
  private final int storePort;
  private final String network = "127.77." + ProcessHandle.current().pid() % 250 + ".";
  private final SelfSigned secret;
  private final HttpClient http;

  /** The names of the running pods, by their numbers. */
  private final SortedMap<Integer, String> names = new TreeMap<>();

  private int started;

  Pods(Manifest manifest, Path directory, int storePort) throws IOException, InterruptedException {
    assertTrue(Files.exists(JAR), "Build the jar first, with \"mvn package\"");
    assertTrue(manifest.publishesAllPods());
    Platform.assumeLoopbackAddress(network + 1);
    this.manifest = manifest;
    this.directory = directory;
    this.storePort = storePort;
    String[] addresses =
        IntStream.range(1, 255).mapToObj(pod -> network + pod).toArray(String[]::new);
    this.secret = SelfSigned.write(directory.resolve("secret"), "reports-default", addresses);
    this.http = secret.https();
    this.processes = new ServiceProcesses(pod -> directory.resolve(pod + ".log"));
  }

  void startAll() throws IOException {
    for (int i = 0; i < manifest.replicas(); i++) {
      start(manifest.name() + "-" + i);
    }
    awaitReady();
  }

  /** Replaces each pod, and continues as soon as all are ready. */
  void rollOut() throws Exception {
    for (int old : List.copyOf(names.keySet())) {
      String name = manifest.isStateful() ? names.get(old) : manifest.name() + "-" + started;
      if (manifest.surges()) {
        start(name);
        awaitReady();
        terminate(old);
      } else {
        terminate(old);
        start(name);
        awaitReady();
      }
    }
  }

  /** Starts all new pods in turn, and then stops all old ones at the same moment. */
  void rollOutAtOnce() throws Exception {
    List<Integer> old = List.copyOf(names.keySet());
    for (int i = 0; i < old.size(); i++) {
      int pod = add();
      Await.slowly(180, "a ready pod").until(() -> isReady(pod));
    }
    old.forEach(pod -> processes.process(pod).destroy());
    for (int pod : old) {
      terminate(pod);
    }
    awaitReady();
  }

  /** Starts a further pod, and returns its number. */
  int add() throws IOException {
    start(manifest.name() + "-" + started);
    return started;
  }

  /** Calls the map through the newest node. */
  <T> T withMap(Function<SharedMap, T> call) throws Exception {
    try (Client client =
            Client.builder(network + names.lastKey() + ":" + manifest.peerPort())
                .tls(TlsOptions.inFolder(secret.folder()))
                .connect();
        Coordination coordination = Coordination.open(client.group("coordination"), "test")) {
      return call.apply(coordination.map());
    }
  }

  private void start(String name) throws IOException {
    int pod = ++started;
    String address = network + pod;
    names.put(pod, name);
    publish();
    ProcessBuilder command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-Dsun.net.inetaddr.ttl=1",
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-Dstore=http://127.0.0.1:" + storePort + "/" + pod)
            .directory(directory.toFile());
    command.command().addAll(release);
    command.command().add("--skywalker.max-clients=1");
    Map<String, String> variables = manifest.environment(name);
    // The pods share one computer, on which each would find the same address.
    variables.replace("SKYWALKER_ADDRESS", "", address + ":" + manifest.peerPort());
    variables.replaceAll((variable, value) ->
        value.equals(manifest.mountPath())
            ? directory.resolve("data-" + pod).toString()
            : value
                .replace("0.0.0.0", address)
                .replace(manifest.secretPath(), secret.folder().toString()));
    command.environment().putAll(variables);
    processes.start(pod, command);
  }

  /** Other pods resolve only the name of the service, and a pod of a StatefulSet below it. */
  private void publish() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    names.forEach((pod, name) -> {
      hosts.append(network).append(pod).append(' ').append(manifest.service());
      hosts.append(manifest.isStateful() ? " " + name + "." + manifest.service() : "");
      hosts.append('\n');
    });
    Path next = Files.writeString(directory.resolve("hosts.next"), hosts);
    Files.move(next, directory.resolve("hosts"), ATOMIC_MOVE);
  }

  void terminate(int pod) throws Exception {
    Process process = processes.process(pod);
    process.destroy();
    assertTrue(process.waitFor(manifest.graceSeconds(), SECONDS), "the grace period is over");
    names.remove(pod);
    publish();
  }

  private void awaitReady() {
    Await.slowly(180, "ready pods").until(() -> names.keySet().stream().allMatch(this::isReady));
  }

  boolean isReady(int pod) {
    HttpRequest probe =
        HttpRequest.newBuilder(URI.create(manifest.readinessProbe(network + pod)))
            .timeout(Duration.ofSeconds(1))
            .build();
    return http.sendAsync(probe, HttpResponse.BodyHandlers.discarding())
        .handle((answer, failure) -> failure == null && answer.statusCode() == 200)
        .join();
  }

  @Override
  public void close() {
    processes.close();
  }
}
