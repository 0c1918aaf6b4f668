package io.github.skywalker.examples.kubernetes;

import io.github.skywalker.util.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * The real etcd, API server, controller manager and scheduler, on the loopback address of the
 * test's network namespace. They end with the test's namespace of processes. Thread: any.
 */
final class ControlPlane {
  static final String NAMESPACE = "shop";

  private static final String PROXY = "http://127.0.0.1:8001";

  /** The object has gone, or has a successor with the same name. */
  private static final Set<Integer> OUTDATED = Set.of(404, 409);

  private final Path programs;
  private final Path directory;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  ControlPlane(Path programs, Path directory) throws Exception {
    this.programs = programs;
    this.directory = Files.createDirectories(directory);
    writeCredentials();
    Commands.writeTool(directory, "-Djdk.net.hosts.file=" + Kubelet.HOSTS);
    start(
        "etcd --listen-client-urls=http://127.0.0.1:2379 --listen-peer-urls=http://127.0.0.1:2380"
            + " --advertise-client-urls=http://127.0.0.1:2379");
    start(
        "kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1"
            + " --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=certs"
            + " --token-auth-file=tokens --service-account-key-file=key"
            + " --service-account-signing-key-file=key --service-account-issuer=test"
            + " --service-cluster-ip-range=10.96.0.0/24"
            // Version 1.35 copies the zone to the pods by default.
            + " --feature-gates=PodTopologyLabelsAdmission=true");
    Await.slowly(180, "the API server")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> kubectl("get --raw /readyz"));
    start("kubectl proxy --address=127.0.0.1 --port=8001");
    String client = " --kubeconfig=config --secure-port=0 --leader-elect=false";
    start("kube-scheduler" + client);
    start(
        "kube-controller-manager"
            + client
            + " --node-monitor-grace-period=1h --controllers=deployment,replicaset,statefulset,"
            + "disruption,endpointslice,nodelifecycle,persistentvolume-binder,serviceaccount");
    kubectl("create namespace " + NAMESPACE);
    kubectl("label namespace " + NAMESPACE + " pod-security.kubernetes.io/enforce=restricted");
    Await.slowly(120, "the controllers")
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !list("serviceaccounts").isEmpty());
  }

  private void writeCredentials() throws Exception {
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        directory.resolve("key"),
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key)));
    Files.writeString(directory.resolve("tokens"), "test,admin,1,system:masters\n");
    Files.writeString(
        directory.resolve("config"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        users: [{name: test, user: {token: test}}]
        clusters:
          - name: test
            cluster: {server: "https://127.0.0.1:6443", certificate-authority: certs/apiserver.crt}
        """
            .formatted(NAMESPACE));
  }

  private void start(String line) throws IOException {
    Path log = directory.resolve(line.split(" ", 2)[0] + ".log");
    Process process =
        command(programs + "/" + line)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Scenario.inBackground(() -> {
      throw new IOException("The exit status is " + process.waitFor() + ": " + log);
    });
  }

  /** Returns a command that knows only this control plane. */
  ProcessBuilder command(String line) {
    ProcessBuilder command = new ProcessBuilder(new ArrayList<>(List.of(line.split(" ", -1))));
    command.environment().clear();
    command.environment().put("PATH", programs + ":" + directory + ":/usr/bin:/bin");
    command.environment().put("HOME", directory.toString());
    command.environment().put("KUBECONFIG", directory.resolve("config").toString());
    return command.directory(directory.toFile());
  }

  /** Also fails at a warning, such as that of a pod template that Pod Security would refuse. */
  String kubectl(String arguments) throws IOException, InterruptedException {
    return Commands.run(command(programs + "/kubectl --warnings-as-errors " + arguments));
  }

  void apply(String objects) throws IOException, InterruptedException {
    kubectl("apply -f " + Files.writeString(directory.resolve("objects.yaml"), objects));
  }

  List<Json> list(String resource) throws IOException, InterruptedException {
    return Json.parse(send("GET", resource, "")).list("items");
  }

  Json get(String resource, String name) throws IOException, InterruptedException {
    return Json.parse(send("GET", resource + "/" + name, ""));
  }

  /** Calls the API for a resource of the namespace. */
  String send(String method, String resource, String body)
      throws IOException, InterruptedException {
    String group = resource.equals("endpointslices") ? "/apis/discovery.k8s.io/v1" : "/api/v1";
    String type = method.equals("PATCH") ? "strategic-merge-patch+json" : "json";
    HttpResponse<String> answer =
        http.send(
            HttpRequest.newBuilder(
                    URI.create(PROXY + group + "/namespaces/" + NAMESPACE + "/" + resource))
                .header("Content-Type", "application/" + type)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 300
        && (method.equals("GET") || !OUTDATED.contains(answer.statusCode()))) {
      throw new IOException(method + " " + resource + ": " + answer.body());
    }
    return answer.body();
  }
}
