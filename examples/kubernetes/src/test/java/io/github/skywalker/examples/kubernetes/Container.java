package io.github.skywalker.examples.kubernetes;

import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The command that runs the container of a pod: with an address and a host name of its own, a
 * read-only root, its volumes, its user, and no capabilities.
 */
final class Container {
  /** The address of the test itself in the network of the pods. */
  static final String BRIDGE = "10.244.0.1";

  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

  private final ControlPlane api;
  private final Json pod;
  private final Json spec;
  private final Path directory;
  private final Path root;
  private final List<String> script = new ArrayList<>(List.of("set -e"));

  private Container(ControlPlane api, Json pod, Path directory) {
    this.api = api;
    this.pod = pod;
    this.spec = pod.list("spec.containers").get(0);
    this.directory = directory;
    this.root = directory.resolve("root");
  }

  static void createNetwork() throws IOException, InterruptedException {
    Commands.run("mount -t tmpfs tmpfs /run"); // It gets the names of the pods' namespaces.
    Commands.run("ip link set lo up");
    Commands.run("ip link add pods address 02:00:00:00:00:01 type bridge");
    Commands.run("ip address add " + BRIDGE + "/24 dev pods");
    Commands.run("ip link set pods up");
  }

  static String address(int number) {
    return "10.244.0." + (number + 1);
  }

  static void disconnect(int number) throws IOException, InterruptedException {
    Commands.run("ip link delete veth" + number);
  }

  static long memoryLimit(Json pod) {
    String limit = pod.list("spec.containers").get(0).text("resources.limits.memory");
    return Long.parseLong(limit.replaceAll("[MG]i$", "")) << (limit.endsWith("Gi") ? 30 : 20);
  }

  /**
   * Prepares the network and the files of a pod.
   *
   * @param number a number from 1 on that no earlier pod had
   */
  static ProcessBuilder create(ControlPlane api, Json pod, int number, Path directory)
      throws IOException, InterruptedException {
    String network = "pod" + number;
    Commands.run("ip netns add " + network);
    Commands.run("ip link add veth" + number + " type veth peer name eth0 netns " + network);
    Commands.run("ip link set veth" + number + " master pods up");
    Commands.run("ip -n " + network + " address add " + address(number) + "/24 dev eth0");
    Commands.run("ip -n " + network + " link set eth0 up");
    Commands.run("ip -n " + network + " link set lo up");
    return new Container(api, pod, Files.createDirectories(directory)).command(network);
  }

  private ProcessBuilder command(String network) throws IOException, InterruptedException {
    Image image = Image.named(spec.text("image"));
    script.add("hostname " + pod.name());
    mountImage(image);
    for (Json mount : spec.list("volumeMounts")) {
      mountVolume(mount);
    }
    if (spec.text("securityContext.readOnlyRootFilesystem").equals("true")) {
      script.add("mount -o remount,bind,ro " + root);
    }
    Json security = pod.at("spec.securityContext");
    script.add(
        "exec chroot %s setpriv --reuid=%d --regid=%d --groups=%d --no-new-privs --bounding-set=-all"
                .formatted(
                    root,
                    security.number("runAsUser"),
                    security.number("runAsGroup"),
                    security.number("fsGroup"))
            + " \"$@\"");

    List<String> words = new ArrayList<>();
    words.addAll(List.of("nsenter", "--net=/run/netns/" + network, "unshare", "--mount", "--uts"));
    words.addAll(List.of("sh", Files.write(directory.resolve("start"), script).toString()));
    Map<String, String> variables = variables();
    if (!spec.has("command")) {
      words.addAll(image.entryPoint());
    }
    Stream.concat(spec.list("command").stream(), spec.list("args").stream())
        .forEach(word -> words.add(expand(word.text(), variables)));

    ProcessBuilder command = new ProcessBuilder(words);
    Map<String, String> environment = command.environment();
    environment.clear();
    environment.put("PATH", JAVA_HOME + "/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    environment.put("HOSTNAME", pod.name());
    // MaxRAM takes the place of the control group. The other options save processor time.
    environment.put(
        "JAVA_TOOL_OPTIONS",
        "-XX:MaxRAM="
            + memoryLimit(pod)
            + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions"
            + " -XX:-BytecodeVerificationRemote");
    environment.putAll(image.environment());
    environment.putAll(variables);
    return command;
  }

  private void mountImage(Image image) throws IOException {
    Path etc = Files.createDirectories(root.resolve("etc"));
    script.add("mount --bind " + root + " " + root);
    List<Path> shared = new ArrayList<>(List.of(JAVA_HOME));
    Stream.of("/usr", "/bin", "/lib", "/lib64", "/proc", "/dev").map(Path::of).forEach(shared::add);
    try (var settings = Files.newDirectoryStream(Path.of("/etc"), "java*")) {
      settings.forEach(shared::add);
    }
    for (Path each : shared) {
      if (Files.exists(each)) {
        mount(each, each.toString(), true);
      }
    }
    for (Map.Entry<String, Path> file : image.files().entrySet()) {
      Path target = Path.of(root + file.getKey());
      Files.createDirectories(target.getParent());
      Files.createFile(target);
      script.add("mount --bind -o ro " + file.getValue() + " " + target);
    }
    mount(Kubelet.HOSTS.getParent(), "/dns", true);
    Files.createSymbolicLink(etc.resolve("hosts"), Path.of("/dns/hosts"));
    Files.writeString(etc.resolve("host.conf"), "multi on\n");
    Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files\n");
  }

  private void mountVolume(Json mount) throws IOException, InterruptedException {
    Json volume =
        pod.list("spec.volumes").stream()
            .filter(each -> each.text("name").equals(mount.text("name")))
            .findFirst()
            .orElseThrow();
    Path source =
        volume.has("persistentVolumeClaim")
            ? directory.resolveSibling(volume.text("persistentVolumeClaim.claimName"))
            : directory.resolve(volume.text("name"));
    Files.createDirectories(source);
    if (volume.has("secret")) {
      // As with a kubelet, the container waits for its Secret.
      String name = volume.text("secret.secretName");
      Await.slowly(300, "the Secret " + name)
          .pollInterval(Duration.ofMillis(500))
          .until(() -> api.list("secrets").stream().anyMatch(each -> each.name().equals(name)));
      Json data = api.get("secrets", name).at("data");
      for (String key : data.element().getAsJsonObject().keySet()) {
        Files.write(source.resolve(key), Base64.getDecoder().decode(data.field(key).text()));
        script.add(
            "chgrp " + pod.number("spec.securityContext.fsGroup") + " " + source.resolve(key));
        script.add(
            "chmod %o %s".formatted(volume.number("secret.defaultMode"), source.resolve(key)));
      }
    }
    script.add("chgrp " + pod.number("spec.securityContext.fsGroup") + " " + source);
    script.add("chmod g+rwxs " + source);
    mount(source, mount.text("mountPath"), mount.text("readOnly").equals("true"));
  }

  private void mount(Path source, String target, boolean isReadOnly) throws IOException {
    Path point = Files.createDirectories(Path.of(root + target));
    script.add("mount --bind " + (isReadOnly ? "-o ro " : "") + source + " " + point);
  }

  private Map<String, String> variables() {
    Map<String, String> all = new LinkedHashMap<>();
    for (Json variable : spec.list("env")) {
      String field = variable.text("valueFrom.fieldRef.fieldPath");
      String value;
      if (field.isEmpty()) {
        value = expand(variable.text("value"), all);
      } else if (field.startsWith("metadata.labels[")) {
        value = pod.at("metadata.labels").field(field.split("'", -1)[1]).text();
      } else {
        value = pod.text(field);
      }
      all.put(variable.text("name"), value);
    }
    return all;
  }

  private static String expand(String text, Map<String, String> variables) {
    String expanded = text;
    for (Map.Entry<String, String> each : variables.entrySet()) {
      expanded = expanded.replace("$(" + each.getKey() + ")", each.getValue());
    }
    return expanded;
  }
}
