package io.github.skywalker.paxos.managed;

import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.runtime.Completions;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The addresses at which a node looks for its cluster. An ephemeral node resolves the names in its
 * options at each attempt. Rule J10.
 *
 * <p>Thread: management loop for {@link #find}, and any for the other methods.
 */
final class JoinAddresses {
  private record Found(List<Address> addresses, long digest, long since) {}

  private final ManagedOptions options;
  private final ClusterView view;
  private final Network network;
  private final Address own;
  private volatile Found found;

  JoinAddresses(ClusterView view, Network network) {
    this.view = view;
    this.options = view.options();
    this.network = network;
    this.own = Address.of(view.resources().options().self());
    this.found = new Found(options.join(), 0, view.now());
  }

  /** Returns the present addresses. The future is completed by the management loop. */
  CompletableFuture<List<Address>> find() {
    if (!options.ephemeral()) {
      return CompletableFuture.completedFuture(options.join());
    }
    return Completions.results(options.join().stream().map(network::resolve))
        .thenApplyAsync(this::note, view.loop());
  }

  /** A name may have an IPv4 and an IPv6 address for each node, which listens on one of them. */
  private List<Address> inOwnFamily(List<Address> all) {
    List<Address> alike = all.stream().filter(each -> isIpv6(each) == isIpv6(own)).toList();
    return alike.isEmpty() ? all : alike;
  }

  private static boolean isIpv6(Address address) {
    return address.host().indexOf(':') >= 0;
  }

  private List<Address> note(List<List<Address>> ofNames) {
    List<Address> addresses =
        ofNames.stream()
            .flatMap(all -> inOwnFamily(all).stream())
            .distinct()
            .sorted(Comparator.comparing(Address::toString))
            .toList();
    long digest =
        Hashing.farmHashFingerprint64()
            .hashString(addresses.toString(), StandardCharsets.UTF_8)
            .asLong();
    if (digest != found.digest) {
      found = new Found(addresses, digest, view.now());
    }
    return addresses;
  }

  /** Whether the options name this very node, and not a set of nodes that changes. Rule J11. */
  boolean isFixed(Address address) {
    return !options.ephemeral()
        || (options.join().contains(address) && InetAddresses.isInetAddress(address.host()));
  }

  /** Identifies the last addresses; 0 unless the node is ephemeral. */
  long digest() {
    return found.digest;
  }

  /** Whether the addresses have been the same for the founding delay. */
  boolean areSteady() {
    return view.now() - found.since >= options.foundingDelay().toNanos();
  }

  int count() {
    return found.addresses.size();
  }

  /** Returns the least number of nodes that found a cluster without an operator. */
  int neededFounders() {
    return options.ephemeral() ? options.foundingNodes() : 1;
  }
}
