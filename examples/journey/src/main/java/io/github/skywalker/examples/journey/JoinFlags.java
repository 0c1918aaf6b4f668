package io.github.skywalker.examples.journey;

import static java.util.Objects.requireNonNullElse;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command line options of a server in a managed cluster, and those for founding. */
final class JoinFlags {

  static final int REPLICAS = 3;
  private static final int REPLACE_AFTER_SECONDS = 300;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT,...",
      description =
          "instead of --id and --members, for a cluster that can grow: the three servers that found"
              + " it; the same on all servers")
  private @Nullable String join;

  @Option(
      names = "--zone",
      paramLabel = "NAME",
      description =
          "with --join: rack or availability zone of this server; the replicas of a group are in"
              + " different zones")
  private @Nullable String zone;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "with --join: replicas of each group in a new cluster; default "
              + REPLICAS
              + ", or the number of servers in --join if that is less")
  private @Nullable Integer replicas;

  @Option(
      names = "--replace-after",
      paramLabel = "SECONDS",
      description =
          "with --join: time after which the replicas of a server that is down are created on"
              + " others; default "
              + REPLACE_AFTER_SECONDS)
  private @Nullable Integer replaceAfter;

  @Option(
      names = "--join-only",
      description = "found a cluster only by \"journey shell init\", also on loopback")
  private boolean joinsOnly;

  @Option(
      names = "--found-at-once",
      description =
          "found a cluster at once if its founders are empty, without"
              + " \"journey shell init\"; for tests, because lost disks then cause a second"
              + " cluster")
  private boolean foundsAtOnce;

  /** Checks the options. Returns null without {@code --join}. */
  @Nullable JoinOptions options() {
    if (join == null) {
      if (zone != null || replicas != null || replaceAfter != null) {
        throw new IllegalArgumentException("--zone, --replicas and --replace-after need --join");
      }
      return null;
    }
    return options(Address.parseAll(join), !joinsOnly);
  }

  /** Whether a founder needs no request; empty if that depends on its address. */
  Optional<Boolean> mayFound() {
    return joinsOnly || foundsAtOnce ? Optional.of(!joinsOnly) : Optional.empty();
  }

  /** Returns the options for other addresses than those of {@code --join}. */
  JoinOptions options(List<Address> seeds, boolean mayFound) {
    return new JoinOptions(
        seeds,
        requireNonNullElse(zone, "default"),
        requireNonNullElse(replicas, Math.min(REPLICAS, seeds.size())),
        Duration.ofSeconds(requireNonNullElse(replaceAfter, REPLACE_AFTER_SECONDS)),
        mayFound,
        foundsAtOnce);
  }

  /**
   * Returns the address of this server if no option gives it: the one in {@code --join} that
   * belongs to this computer, or else the IP address from which it reaches those, with the port of
   * the first.
   */
  static Address ownAddress(List<Address> join) throws IOException {
    List<Address> own = new ArrayList<>();
    List<InetSocketAddress> others = new ArrayList<>();
    for (Address seed : join) {
      InetSocketAddress resolved = new InetSocketAddress(seed.host(), seed.port());
      if (resolved.isUnresolved()) {
        // It may be the name of this computer, which must then join under that name.
        throw new IOException(
            "The host "
                + seed.host()
                + " in --join is unknown. Correct it, or give the address of this server with"
                + " --address");
      }
      if (resolved.getAddress().isLoopbackAddress()
          || NetworkInterface.getByInetAddress(resolved.getAddress()) != null) {
        own.add(seed);
      } else {
        others.add(resolved);
      }
    }
    if (own.size() > 1) {
      throw new IllegalArgumentException(
          "Several servers in --join are on this computer; give the address of this one with"
              + " --address");
    }
    return own.isEmpty() ? new Address(routeTo(others.get(0)), join.get(0).port()) : own.get(0);
  }

  /** Connecting a datagram socket selects its local address, and sends nothing. */
  private static String routeTo(InetSocketAddress other) throws IOException {
    try (DatagramChannel channel = DatagramChannel.open()) {
      return ((InetSocketAddress) channel.connect(other).getLocalAddress())
          .getAddress()
          .getHostAddress();
    } catch (IOException noRoute) {
      throw new IOException(
          "This computer has no route to "
              + other.getHostString()
              + " in --join; give the address of this server with --address",
          noRoute);
    }
  }
}
