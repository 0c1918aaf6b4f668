package io.github.skywalker.examples.kubernetes;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Plays the kubelets of all hosts, and the DNS server. A hosts file has the names of the services,
 * from the endpoints that the control plane has published. Thread: any.
 */
final class Kubelet {
  static final Path HOSTS = Path.of("/run/dns/hosts");

  private final ControlPlane api;
  private final Path directory;

  /** All pods so far by their uids, the oldest first. Guarded by {@code this}. */
  private final Map<String, PodWorker> workers = new LinkedHashMap<>();

  Kubelet(ControlPlane api, Path directory) throws IOException {
    this.api = api;
    this.directory = Files.createDirectories(directory);
    Files.createDirectories(HOSTS.getParent());
  }

  /** Returns all pods so far whose names begin with a text, the oldest first. */
  synchronized List<PodWorker> workers(String prefix) {
    return workers.values().stream().filter(each -> each.pod.name().startsWith(prefix)).toList();
  }

  void run() throws IOException, InterruptedException {
    while (true) {
      publishNames();
      for (Json pod : api.list("pods")) {
        if (pod.has("spec.nodeName")) {
          update(pod);
        }
      }
      Thread.sleep(300);
    }
  }

  /**
   * Reports each pod as ready at once, at the address of its ordinal. Ends each deleted one at
   * once.
   */
  void runWithoutContainers() throws IOException, InterruptedException {
    while (true) {
      for (Json pod : api.list("pods")) {
        if (pod.has("metadata.deletionTimestamp")) {
          new PodWorker(api, pod, 1, directory).reportEnd();
        } else if (pod.has("spec.nodeName") && !pod.text("status.phase").equals("Running")) {
          int ordinal = Integer.parseInt(pod.name().substring(pod.name().lastIndexOf('-') + 1));
          new PodWorker(api, pod, ordinal + 1, directory).report(true);
        }
      }
      Thread.sleep(300);
    }
  }

  private synchronized void update(Json pod) {
    PodWorker worker = workers.get(pod.text("metadata.uid"));
    if (worker == null) {
      worker = new PodWorker(api, pod, workers.size() + 1, directory);
      workers.put(pod.text("metadata.uid"), worker);
      Scenario.inBackground(worker::run);
    }
    if (pod.has("metadata.deletionTimestamp")) {
      worker.delete();
    }
  }

  private void publishNames() throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    for (Json slice : api.list("endpointslices")) {
      String service = slice.at("metadata.labels").field("kubernetes.io/service-name").text();
      for (Json endpoint : slice.list("endpoints")) {
        if (endpoint.text("conditions.ready").equals("true")) {
          String address = endpoint.list("addresses").get(0).text();
          lines.add(address + namesOf(service));
          if (endpoint.has("hostname")) {
            lines.add(address + namesOf(endpoint.text("hostname") + "." + service));
          }
        }
      }
    }
    Files.move(Files.write(HOSTS.resolveSibling("next"), lines), HOSTS, ATOMIC_MOVE);
  }

  /** Returns the names that the search path of a pod completes to the same one. */
  private static String namesOf(String name) {
    return " %1$s %1$s.%2$s %1$s.%2$s.svc %1$s.%2$s.svc.cluster.local"
        .formatted(name, ControlPlane.NAMESPACE);
  }
}
