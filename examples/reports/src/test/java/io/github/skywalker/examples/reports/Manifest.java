package io.github.skywalker.examples.reports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/** The settings in a manifest of Kubernetes. */
final class Manifest {
  private final Map<Object, Object> byKind = new HashMap<>();
  private final Object workload;
  private final Object container;

  Manifest(String file) throws IOException {
    new Yaml()
        .loadAll(Files.readString(Path.of(file)))
        .forEach(object -> byKind.put(at(object, "kind"), object));
    workload = byKind.get(isStateful() ? "StatefulSet" : "Deployment");
    container = ((List<?>) at(workload, "spec.template.spec.containers")).get(0);
  }

  private static Object at(Object root, String path) {
    Object found = root;
    for (String name : path.split("\\.", -1)) {
      found = ((Map<?, ?>) found).get(name);
    }
    return found;
  }

  boolean isStateful() {
    return byKind.containsKey("StatefulSet");
  }

  String name() {
    return (String) at(workload, "metadata.name");
  }

  String service() {
    return (String) at(byKind.get("Service"), "metadata.name");
  }

  /** Whether the name of the service leads to each pod, also before that is ready. */
  boolean publishesAllPods() {
    Object service = at(byKind.get("Service"), "spec");
    return "None".equals(at(service, "clusterIP"))
        && Boolean.TRUE.equals(at(service, "publishNotReadyAddresses"));
  }

  int peerPort() {
    return (Integer) at(((List<?>) at(byKind.get("Service"), "spec.ports")).get(0), "port");
  }

  int replicas() {
    return (Integer) at(workload, "spec.replicas");
  }

  boolean surges() {
    return !isStateful() && (Integer) at(workload, "spec.strategy.rollingUpdate.maxSurge") > 0;
  }

  int graceSeconds() {
    return (Integer) at(workload, "spec.template.spec.terminationGracePeriodSeconds");
  }

  String readinessProbe(String host) {
    Object probe = at(container, "readinessProbe.httpGet");
    return at(probe, "scheme").toString().toLowerCase(Locale.ROOT)
        + "://"
        + host
        + ":"
        + at(probe, "port")
        + at(probe, "path");
  }

  String mountPath() {
    return (String) at(((List<?>) at(container, "volumeMounts")).get(0), "mountPath");
  }

  String secretPath() {
    List<?> mounts = (List<?>) at(container, "volumeMounts");
    return (String) at(mounts.get(mounts.size() - 1), "mountPath");
  }

  /** Returns the environment variables of a pod. */
  Map<String, String> environment(String pod) {
    Map<String, String> all = new TreeMap<>();
    for (Object variable : (List<?>) at(container, "env")) {
      String value = (String) at(variable, "value");
      if (value == null) {
        value =
            Map.of("metadata.name", pod, "metadata.namespace", "default")
                .get((String) at(variable, "valueFrom.fieldRef.fieldPath"));
      }
      for (Map.Entry<String, String> earlier : all.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      all.put((String) at(variable, "name"), value);
    }
    return all;
  }
}
