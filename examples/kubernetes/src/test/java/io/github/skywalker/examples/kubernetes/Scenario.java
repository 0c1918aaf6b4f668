package io.github.skywalker.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * The steps of an operator, with the commands of the manual. This program is the first process of
 * its namespaces, so its end also ends the control plane and all pods.
 */
final class Scenario {
  static final Path EXAMPLES = Path.of("..").toAbsolutePath().normalize();

  private static final long START = System.nanoTime();
  private static final int PATIENCE_SECONDS = 300;
  private static final List<String> ZONES = List.of("a", "b", "c");

  /** The pods of version 0.6.0 do not meet the level "restricted". */
  private static final String WITH_WARNINGS = " --warnings-as-errors=false";

  /** The patch of the manual. */
  private static final String STRATEGY_PATCH =
      "{\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\",\"rollingUpdate\":null}}}";

  /** A task of a background thread. */
  interface Task {
    void run() throws Exception;
  }

  private final Path directory;
  private final ControlPlane api;
  private final Kubelet kubelet;

  /** The name of the workload, and the value of the label {@code app}. */
  private final String app;

  private final String service;

  /** The directory of the authority, which the script {@code certify} creates. */
  private final Path tls;

  private Scenario(Path programs, Path directory, String app, String service) throws Exception {
    this.directory = directory;
    this.app = app;
    this.service = service;
    this.tls = directory.resolve("tls");
    Container.createNetwork();
    this.api = new ControlPlane(programs, directory.resolve("control"));
    this.kubelet = new Kubelet(api, directory.resolve("pods"));
    addHost("control", "d", 4);
    api.kubectl("taint node control node-role.kubernetes.io/control-plane:NoSchedule");
    addHost("a1", "a", 32); // The scheduler prefers the emptiest host.
    addHost("b1", "b", 4);
    addHost("c1", "c", 4);
    addVolumes();
  }

  /**
   * The arguments are the name of the scenario, the directory of the programs, and an empty one.
   */
  public static void main(String[] arguments) {
    Path programs = Path.of(arguments[1]);
    Path directory = Path.of(arguments[2]);
    inBackground(() -> {
      switch (arguments[0]) {
        case "deployment" ->
            new Scenario(programs, directory, "reports", "reports-peers").deployment();
        case "statefulset" ->
            new Scenario(programs, directory, "reports", "reports-peers").statefulSet();
        case "ledger" -> new Scenario(programs, directory, "ledger", "ledger").ledger();
        case "zones" -> new Scenario(programs, directory, "ledger", "ledger").zones();
        case "dispute" -> new Scenario(programs, directory, "reports", "reports-peers").dispute();
        case "strategy" -> new Scenario(programs, directory, "ledger", "ledger").strategy();
        default -> throw new IllegalArgumentException(arguments[0]);
      }
      Runtime.getRuntime().halt(0);
    });
  }

  /** Runs a task whose failure ends the scenario. */
  static void inBackground(Task task) {
    new Thread(
            () -> {
              try {
                task.run();
              } catch (Exception | AssertionError failure) {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
              }
            })
        .start();
  }

  static void note(String event) {
    System.out.println(Duration.ofNanos(System.nanoTime() - START).toSeconds() + " s: " + event);
  }

  private void deployment() throws Exception {
    Load load = startReports("deployment");

    api.apply(withClients(next("reports/deployment.yaml")));
    api.kubectl("rollout status deployment/reports --timeout=" + PATIENCE_SECONDS + "s");
    awaitPodsOnOwnHosts(3);
    load.continuesAfter("the rollout");

    drain("b1");
    load.continuesAfter("the drain of a host without a spare one");
    api.kubectl("uncordon b1");
    awaitPodsOnOwnHosts(3);
    load.continuesAfter("the return of the host");

    addHost("a2", "a", 4);
    addHost("b2", "b", 4);
    api.kubectl("scale deployment/reports --replicas=5");
    awaitPodsOnOwnHosts(5);
    api.kubectl("scale deployment/reports --replicas=3");
    awaitPodsOnOwnHosts(3);
    load.continuesAfter("the scaling");
    assertJobsContinue();
  }

  private void statefulSet() throws Exception {
    Load load = startReports("statefulset");

    // A rolling update of Kubernetes would stop a second pod while this one has no host.
    String host = hostOf("reports-0");
    drain(host);
    List<String> others = List.of(uidOf("reports-1"), uidOf("reports-2"));
    api.apply(withClients(next("reports/statefulset.yaml")));
    Process roll = startRoll(app);
    await("the metric of the alert ReplicasMissing").until(() -> lacksReplicas("reports-1"));
    await("two running pods while the third has no host")
        .during(Duration.ofSeconds(8))
        .until(() -> pods().stream().filter(Scenario::isReady).count() == 2);
    assertEquals(others, List.of(uidOf("reports-1"), uidOf("reports-2")));
    load.continuesAfter("the drain of a host, and the start of a rollout");
    api.kubectl("uncordon " + host);
    awaitRoll(roll, 3);
    awaitPodsOnOwnHosts(3);
    load.continuesAfter("the rollout");

    addHost("a2", "a", 4);
    growAndShrink(3, "reports-3.reports-peers:7001");
    load.continuesAfter("the scaling");
    assertJobsContinue();
  }

  private void ledger() throws Exception {
    inBackground(kubelet::run);
    // The manifest of the last release has no TLS, which this build allows only with two options.
    Path token = Files.writeString(directory.resolve("token"), "0123456789abcdef\n");
    api.kubectl("create secret generic ledger-admin --from-file=token=" + token);
    api.apply(
        withArguments(
            released(Releases.LAST_COMMIT, "ledger/kubernetes.yaml"),
            "--trusted-network",
            "--cluster=skywalker"));
    await("skywalker init")
        .untilAsserted(() -> skywalker("init --admin=ledger-0.ledger.shop.svc:9001"));
    awaitPods(6);
    for (String zone : ZONES) {
      assertEquals(
          2, pods().stream().filter(pod -> pod.text("spec.nodeName").startsWith(zone)).count());
    }
    skywalker("create-group acme ledger 3");
    skywalker("create-group globex ledger 3");
    AtomicReference<Client> client = new AtomicReference<>(client("ledger:7501").connect());
    Load load = Load.onLedger(client::get, "acme", "globex");

    script("certify ledger --cluster=skywalker --dir=" + tls);
    api.apply(withArguments(next("ledger/kubernetes.yaml"), "--tls-allow-plain"));
    awaitRoll(startRoll(app), 6);
    load.continuesAfter("the rollout that adds TLS");
    client.set(certifiedClient("ledger:7501"));
    load.continuesAfter("the change of the client");
    api.apply(next("ledger/kubernetes.yaml"));
    awaitRoll(startRoll(app), 6);
    load.continuesAfter("the rollout");

    addHost("b2", "b", 4);
    drain("b1");
    awaitPods(6);
    load.continuesAfter("the drain of a host with two pods");

    growAndShrink(6, "ledger-6.ledger.shop.svc:7501");
    load.continuesAfter("the scaling");
  }

  /** The ledger with one StatefulSet for each zone. All pods have the same label. */
  private void zones() throws Exception {
    inBackground(kubelet::runWithoutContainers);
    String manifest = Files.readString(EXAMPLES.resolve("ledger/kubernetes.yaml"));
    int start = manifest.lastIndexOf("---\n");
    api.apply(manifest.substring(0, start));
    for (String zone : ZONES) {
      api.apply(
          manifest
              .substring(start)
              .replace("  name: ledger\n", "  name: ledger-" + zone + "\n")
              .replace("replicas: 6", "replicas: 2")
              .replace("--zone=$(ZONE)", "--zone=" + zone)
              .replaceFirst(
                  "(?s)topologySpreadConstraints:.*?(?=\n +containers:)",
                  "nodeSelector: {topology.kubernetes.io/zone: " + zone + "}"));
    }
    awaitPods(6);
    List<String> others = List.of("ledger-b-0", "ledger-b-1", "ledger-c-0", "ledger-c-1");
    Map<String, String> uids = new TreeMap<>();
    for (String pod : others) {
      uids.put(pod, uidOf(pod));
    }

    api.kubectl("set image statefulset/ledger-a node=ledger:next");
    Process roll = startRoll("ledger-a --ignore-disputes"); // No container could answer.
    do {
      for (Json pod : pods()) {
        String uid = pod.text("metadata.uid");
        assertEquals(uids.getOrDefault(pod.name(), uid), uid, pod.name() + " was replaced");
      }
    } while (!roll.waitFor(500, TimeUnit.MILLISECONDS));
    awaitRoll(roll, 2);
  }

  /** The API server passes the questions of {@code roll} to the admin ports of real nodes. */
  private void dispute() throws Exception {
    inBackground(kubelet::runWithoutContainers);
    DisputingNodes nodes = new DisputingNodes(directory);
    api.kubectl("apply -f " + EXAMPLES.resolve("reports/statefulset.yaml"));
    List<String> uids = awaitPods(3).stream().map(pod -> pod.text("metadata.uid")).toList();
    nodes.beginDispute();

    api.apply(next("reports/statefulset.yaml"));
    Path output = directory.resolve("roll.log");
    Process roll =
        api.command(EXAMPLES.resolve("kubernetes/roll") + " " + app)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    String said =
        await("a decision of roll")
            .until(() -> Files.readString(output), text -> text.contains("reports-2"));
    note(said);
    assertTrue(said.contains("resolve-dispute"), said);
    assertFalse(roll.waitFor(6, TimeUnit.SECONDS), Files.readString(output));
    assertEquals(uids, awaitPods(3).stream().map(pod -> pod.text("metadata.uid")).toList());

    nodes.resolveDispute();
    awaitRoll(roll, 3);
    note(Files.readString(output));
  }

  /** The StatefulSets of version 0.6.0 have a rolling update, whose default stays in the object. */
  private void strategy() throws Exception {
    for (String file : List.of("reports/statefulset.yaml", "ledger/kubernetes.yaml")) {
      String name = file.substring(0, file.indexOf('/'));
      Path former = Files.writeString(directory.resolve("former.yaml"), released("52ed327c", file));
      for (String apply : List.of("apply", "apply --server-side")) {
        api.kubectl(apply + WITH_WARNINGS + " -f " + former);
        if (apply.endsWith("--server-side")) {
          api.kubectl("patch statefulset " + name + WITH_WARNINGS + " -p " + STRATEGY_PATCH);
        }
        api.kubectl(apply + " -f " + EXAMPLES.resolve(file));
        assertEquals(
            "OnDelete",
            api.kubectl("get statefulset " + name + " -o jsonpath={.spec.updateStrategy.type}")
                .strip());
        api.kubectl("delete --wait=false -f " + EXAMPLES.resolve(file));
      }
    }
  }

  /** Returns a manifest of a release. */
  private static String released(String commit, String file)
      throws IOException, InterruptedException {
    return Commands.run(new ProcessBuilder("git", "show", commit + ":examples/" + file));
  }

  /** Returns a manifest of this build, with a new image. */
  private static String next(String file) throws IOException {
    return Files.readString(EXAMPLES.resolve(file)).replaceAll("(image: [^\\s:]+):\\S+", "$1:next");
  }

  /** Returns a manifest of reports with one addition: the nodes accept the client of the test. */
  private static String withClients(String manifest) {
    String variable = "            - { name: SKYWALKER_JOIN,";
    return manifest.replace(
        variable, "            - { name: SKYWALKER_MAXCLIENTS, value: \"4\" }\n" + variable);
  }

  private static String withArguments(String manifest, String... arguments) {
    String first = "            - server\n";
    return manifest.replace(
        first,
        first
            + Stream.of(arguments)
                .map(each -> "            - " + each + "\n")
                .collect(Collectors.joining()));
  }

  /** Runs the two commands of the manual. The test has no {@code kubectl port-forward}. */
  private Load startReports(String kind) throws Exception {
    inBackground(kubelet::run);
    api.kubectl("apply -f " + EXAMPLES.resolve("reports/store.yaml"));
    api.apply(withClients(Files.readString(EXAMPLES.resolve("reports/" + kind + ".yaml"))));
    script("init reports --admin=reports-peers:9001 --dir=" + tls);
    awaitPodsOnOwnHosts(3);
    skywalker("checkpoint"); // It needs the token.
    Load load = Load.onMap(certifiedClient("reports-peers:7001"));
    load.continuesAfter("the start");
    return load;
  }

  private void script(String line) throws IOException, InterruptedException {
    note(Commands.run(api.command(EXAMPLES.resolve("kubernetes") + "/" + line)));
  }

  private static Client.Builder client(String nodes) {
    return Client.builder(nodes).timeout(Duration.ofSeconds(30));
  }

  private Client certifiedClient(String nodes) throws IOException, InterruptedException {
    skywalker("certificates --client=load --dir=" + tls);
    return client(nodes).tls(TlsOptions.inFolder(tls.resolve("clients/load"))).connect();
  }

  private void assertJobsContinue() throws IOException {
    List<PodWorker> stores = kubelet.workers("reports-store");
    Path newest = stores.get(stores.size() - 1).log;
    int known = Files.readString(newest).length();
    await("both jobs")
        .until(
            () -> Files.readString(newest).substring(known),
            requests -> requests.contains("/report") && requests.contains("/stock"));
    for (PodWorker store : stores) {
      assertFalse(Files.readString(store.log).contains("refused"), "An old token: " + store.log);
    }
  }

  private void growAndShrink(int replicas, String addedNode) throws Exception {
    api.kubectl("scale statefulset/" + app + " --replicas=" + (replicas + 1));
    awaitPods(replicas + 1);
    skywalker("drain " + addedNode + " --yes");
    api.kubectl("scale statefulset/" + app + " --replicas=" + replicas);
    awaitPods(replicas);
  }

  private void drain(String host) throws IOException, InterruptedException {
    api.kubectl("drain " + host + " --delete-emptydir-data --timeout=" + PATIENCE_SECONDS + "s");
  }

  private Process startRoll(String arguments) throws IOException {
    return api.command(EXAMPLES.resolve("kubernetes/roll") + " " + arguments).inheritIO().start();
  }

  private void awaitRoll(Process roll, int replicas) throws Exception {
    assertTrue(roll.waitFor(2L * PATIENCE_SECONDS, TimeUnit.SECONDS), "The rollout has stalled");
    assertEquals(0, roll.exitValue());
    assertEquals(
        replicas,
        pods().stream()
            .filter(pod -> pod.list("spec.containers").get(0).text("image").endsWith(":next"))
            .count());
  }

  /** Runs the command {@code skywalker}, by default with the name of the service. */
  private void skywalker(String arguments) throws IOException, InterruptedException {
    ProcessBuilder tool =
        Jvm.of(io.github.skywalker.paxos.tool.Main.class)
            .arguments(List.of(arguments.split(" ", -1)))
            .options("-Djdk.net.hosts.file=" + Kubelet.HOSTS)
            .builder();
    tool.environment().put("SKYWALKER_ADMIN", service + ".shop.svc:9001");
    boolean hasTls = Files.exists(tls);
    Path token = hasTls ? tls.resolve("admin-token") : directory.resolve("token");
    tool.environment().put("SKYWALKER_ADMIN_TOKEN_FILE", token.toString());
    if (hasTls) {
      tool.environment().put("SKYWALKER_ADMIN_CA", tls.resolve("ca.pem").toString());
    }
    Commands.run(tool);
    note("skywalker " + arguments);
  }

  private boolean lacksReplicas(String pod) throws IOException, InterruptedException {
    URI metrics =
        URI.create("https://" + api.get("pods", pod).text("status.podIP") + ":9001/metrics");
    URLConnection connection = Probe.open(metrics);
    String token = api.get("secrets", app + "-read").at("data").field("read-token").text();
    connection.setRequestProperty(
        "Authorization",
        "Bearer " + new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8).strip());
    try (InputStream page = connection.getInputStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .anyMatch(line -> line.matches("skywalker_groups_lacking_replicas\\S* [1-9].*"));
    }
  }

  private List<Json> pods() throws IOException, InterruptedException {
    return api.list("pods").stream()
        .filter(pod -> pod.text("metadata.labels.app").equals(app))
        .toList();
  }

  private String hostOf(String pod) throws IOException, InterruptedException {
    return api.get("pods", pod).text("spec.nodeName");
  }

  private String uidOf(String pod) throws IOException, InterruptedException {
    return api.get("pods", pod).text("metadata.uid");
  }

  private static boolean isReady(Json pod) {
    return !pod.has("metadata.deletionTimestamp")
        && pod.list("status.conditions").stream()
            .anyMatch(
                each -> each.text("type").equals("Ready") && each.text("status").equals("True"));
  }

  private List<Json> awaitPods(int count) {
    return await(count + " ready pods")
        .until(this::pods, all -> all.size() == count && all.stream().allMatch(Scenario::isReady));
  }

  private void awaitPodsOnOwnHosts(int count) {
    List<String> hosts = awaitPods(count).stream().map(pod -> pod.text("spec.nodeName")).toList();
    assertEquals(count, hosts.stream().distinct().count(), hosts::toString);
  }

  private static ConditionFactory await(String what) {
    return Await.slowly(PATIENCE_SECONDS, what).pollInterval(Duration.ofMillis(500));
  }

  private void addHost(String name, String zone, int cores) throws Exception {
    api.kubectl(
        "create -f "
            + Files.writeString(
                directory.resolve("host.yaml"),
                """
                apiVersion: v1
                kind: Node
                metadata:
                  name: %1$s
                  labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: %2$s}
                status:
                  allocatable: {cpu: "%3$d", memory: %4$dGi, pods: "100"}
                  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "%5$s"}]
                """
                    .formatted(name, zone, cores, 4 * cores, Instant.now())));
  }

  /** Adds disks that can move between the hosts of a zone, as those of a cloud do. */
  private void addVolumes() throws IOException, InterruptedException {
    StringBuilder objects =
        new StringBuilder(
            """
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata:
              name: zonal
              annotations: {storageclass.kubernetes.io/is-default-class: "true"}
            provisioner: kubernetes.io/no-provisioner
            volumeBindingMode: WaitForFirstConsumer
            """);
    for (String zone : ZONES) {
      for (int number = 0; number < 3; number++) {
        objects.append(
            """
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %1$s%2$d}
            spec:
              storageClassName: zonal
              capacity: {storage: 10Gi}
              accessModes: [ReadWriteOnce]
              local: {path: /disks/%1$s%2$d}
              nodeAffinity:
                required:
                  nodeSelectorTerms:
                    - matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [%1$s]}]
            """
                .formatted(zone, number));
      }
    }
    api.apply(objects.toString());
  }
}
