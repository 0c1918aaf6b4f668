package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.service.ServerJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The progress of the founders from an earlier release with {@code --members} to this one with
 * {@code --join}. It decides on their next start, also on one after a fault. Thread: any.
 */
public final class Conversion {

  private static final int STATIC_GROUPS = 3;

  private final RunSettings settings;
  private final Addresses addresses;
  private final ServerJar formerJar;
  private final Set<Integer> upgraded = ConcurrentHashMap.newKeySet();
  private final Set<Integer> converted = ConcurrentHashMap.newKeySet();

  Conversion(RunSettings settings, Addresses addresses, Path formerJar) throws IOException {
    this.settings = settings;
    this.addresses = addresses;
    this.formerJar = new ServerJar(settings, formerJar, "--convert-from", "former.jar");
  }

  /** Waits for the new static cluster, which refuses cluster clients until it uses hash slots. */
  void awaitSlots() throws IOException, InterruptedException {
    for (int node : founders()) {
      Retry.untilDone(
          "read the slots",
          () -> {
            try (RedisClient client = new RedisClient(addresses, node, Clients.PATIENT_MILLIS)) {
              Reply reply = client.send(List.of("CLUSTER", "SLOTS"));
              if (reply.isError()) {
                throw new IOException("node " + node + " answers " + reply);
              }
            }
          });
    }
  }

  public void upgrade(int node) {
    upgraded.add(node);
  }

  /** Finalizes the upgrade, and waits until all founders have the newest format. */
  public void finalizeUpgrade() throws IOException, InterruptedException {
    for (int node : founders()) {
      Retry.untilDone(
          "finalize the upgrade",
          () -> {
            try (RedisClient client = new RedisClient(addresses, node, Clients.PATIENT_MILLIS)) {
              Reply reply = client.send(List.of("JOURNEY", "FINALIZE"));
              if (Fields.ask(client, "FORMATS").stream()
                  .anyMatch(row -> row.number("format") != row.number("newest"))) {
                throw new IOException("node " + node + " answers " + reply);
              }
            }
          });
    }
  }

  public void convert(int node) {
    converted.add(node);
  }

  /** Whether all founders start with {@code --join}. */
  boolean isComplete() {
    return converted.size() == settings.nodes();
  }

  boolean usesMembers(int node) {
    return node <= settings.nodes() && !converted.contains(node);
  }

  /** Returns the beginning of the command of a server that {@link #usesMembers}. */
  List<String> staticCommand(int node, ServerJar newJar) {
    return (upgraded.contains(node) ? newJar : formerJar)
        .command(
            "server",
            "--id=" + node,
            "--members=" + addresses.members(founders()),
            "--groups=" + STATIC_GROUPS);
  }

  /** New servers cannot ask for the name, because the proxy does not forward the client ports. */
  String clusterName() {
    return "journey-" + STATIC_GROUPS + "-groups";
  }

  private List<Integer> founders() {
    return IntStream.rangeClosed(1, settings.nodes()).boxed().toList();
  }
}
