package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.AddressSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The known addresses of one peer, and which of them work. An address in the log can be outdated or
 * wrong, and so can one in the options. Thread: network loop.
 */
final class PeerAddresses {

  /** A test can itself end the open connection, so its repetitions need a limit. */
  private static final int MAX_REPEATED_TESTS = 3;

  private final Map<AddressSource, List<Member>> bySource = new EnumMap<>(AddressSource.class);

  /** The number of the last attempt at each address. */
  private final Map<Member, Long> attempts = new HashMap<>();

  /** The addresses at which the last attempt has failed. */
  private final Map<Member, String> failures = new LinkedHashMap<>();

  /** The addresses at which the last attempt has succeeded. */
  private final Set<Member> working = new HashSet<>();

  /** The addresses that were tested, or are being tested, by {@link #untested}. */
  private final Set<Member> tested = new HashSet<>();

  /** The number of interrupted tests of each address. */
  private final Map<Member, Integer> interruptions = new HashMap<>();

  private @Nullable Member lastWorking;
  private long lastAttempt;

  PeerAddresses(Member address, AddressSource source) {
    add(address, source);
  }

  /** Adds an address. The newest one of a source is tried first. Returns whether it is new. */
  boolean add(Member address, AddressSource source) {
    List<Member> of = bySource.computeIfAbsent(source, none -> new ArrayList<>());
    if (of.contains(address)) {
      return false;
    }
    of.add(0, address);
    return true;
  }

  /** Sets the address that the peer itself states. */
  void advertise(Member address) {
    set(AddressSource.PEERS, List.of(address));
  }

  /**
   * Sets the addresses in the log; none if the peer is no longer a member of any group. The last
   * known address of a former member is kept. Returns whether this adds an address.
   */
  boolean setLogged(Collection<Member> addresses) {
    List<Member> before = of(AddressSource.LOG);
    boolean isNew = set(AddressSource.LOG, addresses);
    if (all().isEmpty()) {
      set(AddressSource.PEERS, before.subList(0, 1));
    }
    return isNew;
  }

  private boolean set(AddressSource source, Collection<Member> addresses) {
    List<Member> kept = new ArrayList<>(of(source));
    kept.retainAll(addresses);
    boolean isNew = kept.size() < addresses.size();
    for (Member address : addresses) {
      if (!kept.contains(address)) {
        kept.add(0, address);
      }
    }
    bySource.put(source, kept);
    Set<Member> all = all();
    attempts.keySet().retainAll(all);
    failures.keySet().retainAll(all);
    working.retainAll(all);
    tested.retainAll(all);
    interruptions.keySet().retainAll(all);
    return isNew;
  }

  private List<Member> of(AddressSource source) {
    return bySource.getOrDefault(source, List.of());
  }

  /** Returns all addresses, in the order of their sources. */
  private Set<Member> all() {
    Set<Member> all = new LinkedHashSet<>();
    bySource.values().forEach(all::addAll);
    return all;
  }

  /** Whether the peer is a member of a group, a seed, or a node that this node follows. */
  boolean isNeeded() {
    return !of(AddressSource.LOG).isEmpty() || !of(AddressSource.SEEDS).isEmpty();
  }

  boolean isLogged(Member address) {
    return of(AddressSource.LOG).contains(address);
  }

  /* Attempts. */

  /** Returns the address to try first: the one that has worked last, if it is still known. */
  Member first() {
    Set<Member> all = all();
    return lastWorking != null && all.contains(lastWorking) ? lastWorking : all.iterator().next();
  }

  /**
   * Returns the address that was not tried for the longest time.
   *
   * @param except an address that is not returned; null for none
   * @return null if there is no other address
   */
  @Nullable Member next(@Nullable Member except) {
    Comparator<Member> byAttempt = Comparator.comparing(each -> attempts.getOrDefault(each, 0L));
    return all().stream().filter(each -> !each.equals(except)).min(byAttempt).orElse(null);
  }

  /**
   * Returns an address that should work but was not tested yet, while the peer is connected at
   * another one: an address in the log, or the one that the peer states. Returns each address once,
   * unless its test is interrupted; null if there is none.
   */
  @Nullable Member untested() {
    Set<Member> expected = new LinkedHashSet<>(of(AddressSource.LOG));
    expected.addAll(of(AddressSource.PEERS));
    for (Member address : expected) {
      if (tested.add(address)) {
        return address;
      }
    }
    return null;
  }

  /**
   * Called when the open connection ends during the test of an address. The next connection can
   * displace the test at both ends, so the address stays untested unless the test succeeds.
   */
  void testInterrupted(Member address) {
    if (interruptions.merge(address, 1, Integer::sum) <= MAX_REPEATED_TESTS) {
      tested.remove(address);
    }
  }

  void tried(Member address) {
    attempts.put(address, ++lastAttempt);
  }

  void succeeded(Member address) {
    lastWorking = address;
    working.add(address);
    tested.add(address);
    failures.clear();
  }

  void failed(Member address, String reason) {
    working.remove(address);
    failures.put(address, reason);
  }

  boolean hasFailed(Member address) {
    return failures.containsKey(address);
  }

  /** Returns why the peer cannot be reached: the reason of the last failure at each address. */
  String failures() {
    if (failures.size() == 1) {
      return failures.values().iterator().next();
    }
    List<String> all = new ArrayList<>();
    failures.forEach((address, last) -> all.add("at " + show(address) + ": " + last));
    return String.join("; ", all);
  }

  /**
   * Returns the address that the log should contain: the one that the peer states, if it works;
   * otherwise the one at which the peer is connected.
   */
  Member present(Member connectedAt) {
    return of(AddressSource.PEERS).stream()
        .filter(working::contains)
        .findFirst()
        .orElse(connectedAt);
  }

  /** Returns the host and port of an address. */
  static String show(Member address) {
    String text = address.toString();
    return text.substring(text.indexOf('=') + 1);
  }
}
