package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The bookings of all groups, as their most advanced replicas have executed them. Checks that each
 * message is executed once and in order, that its reply is true, and that no amount is lost.
 */
@NullMarked
public final class Bookings {

  static final String EQUAL_STATES = "equal states at equal instances";
  private static final String ONCE = "each message once and in order";
  private static final String TRUE_REPLIES = "each reply once, in order and true";

  final Judge judge;
  private final Figures figures;
  private final GroupNames names;
  private final Consumer<Booking> onReceipt;
  private final Map<Integer, List<Booking>> byGroup = new TreeMap<>();

  /** The groups that have got messages, which may precede the acknowledgement of a creation. */
  private final Map<String, Integer> receivers = new HashMap<>();

  /** The transfers whose targets existed when they were sent. */
  private final Set<Booking.Transfer> toExisting = new HashSet<>();

  /**
   * Creates an object without bookings.
   *
   * @param onReceipt gets the first execution of each message
   */
  public Bookings(Fabric fabric, GroupNames names, Consumer<Booking> onReceipt) {
    this.onReceipt = onReceipt;
    this.judge = fabric.judge();
    this.figures = fabric.figures();
    this.names = names;
  }

  public GroupNames names() {
    return names;
  }

  /** Returns the bookings of a group that is not deleted. */
  public List<Booking> of(String name) {
    return of(idOf(name));
  }

  private List<Booking> of(int group) {
    return byGroup.getOrDefault(group, List.of());
  }

  private int idOf(String name) {
    int id = names.idOf(name);
    return id != 0 ? id : receivers.getOrDefault(name, 0);
  }

  List<Booking> upTo(int group, long instance) {
    return of(group).stream().takeWhile(each -> each.instance() <= instance).toList();
  }

  static long balanceAfter(List<Booking> bookings) {
    return bookings.isEmpty() ? 0 : bookings.get(bookings.size() - 1).balance();
  }

  /** Forgets the bookings after an instance, which a restore has lost. */
  public void rewind(int group, long instance) {
    byGroup.put(group, new ArrayList<>(upTo(group, instance)));
  }

  /** Adds the booking of a replica, or compares it with that of an earlier one. */
  void executed(Host host, Booking booking) {
    List<Booking> known = byGroup.computeIfAbsent(booking.group(), none -> new ArrayList<>());
    if (booking.number() <= known.size()) {
      Booking first = known.get(booking.number() - 1);
      if (!first.equals(booking)) {
        judge.fail(EQUAL_STATES, "host %d has %s, and another has %s", host.id(), booking, first);
      }
      return;
    }
    known.add(booking);
    figures.count("transfer: " + booking.kind());
    if (booking.kind() == Booking.Kind.SENT && names.idOf(booking.partner()) != 0) {
      toExisting.add(booking.transfer());
    } else if (isReceipt(booking)) {
      onReceipt.accept(booking);
      sendingOf(booking.transfer())
          .ifPresent(sent -> receivers.putIfAbsent(sent.partner(), booking.group()));
    }
  }

  private static boolean isReceipt(Booking booking) {
    return booking.kind() == Booking.Kind.CREDITED || booking.kind() == Booking.Kind.REFUSED;
  }

  private static boolean isReply(Booking booking) {
    return switch (booking.kind()) {
      case CONFIRMED, REFUNDED, NO_GROUP, TARGET_DELETED, OTHER_REPLY -> true;
      case SENT, BACKLOG_FULL, KEPT, CREDITED, REFUSED, WOKEN -> false;
    };
  }

  private Optional<Booking> sendingOf(Booking.Transfer transfer) {
    List<Booking> all = of(transfer.sender());
    return transfer.number() > all.size()
        ? Optional.empty()
        : Optional.of(all.get(transfer.number() - 1))
            .filter(sent -> sent.kind() == Booking.Kind.SENT && sent.transfer().equals(transfer));
  }

  /**
   * Checks all bookings so far. Deleted groups keep their last balances in the sum.
   *
   * @return the bookings of the transfers without a reply
   */
  public List<Booking> audit() {
    Map<Booking.Transfer, Booking> receipts = new HashMap<>();
    byGroup.values().forEach(bookings -> checkReceipts(bookings, receipts));
    List<Booking> unanswered = new ArrayList<>();
    byGroup.values().forEach(bookings -> unanswered.addAll(checkReplies(bookings, receipts)));
    // A sender cannot know whether a deleted target has credited an amount.
    Stream<Booking> inDoubt =
        byGroup.values().stream()
            .flatMap(List::stream)
            .filter(each -> each.kind() == Booking.Kind.TARGET_DELETED);
    long onTheirWay =
        Stream.concat(unanswered.stream(), inDoubt)
            .map(Booking::transfer)
            .filter(transfer -> !hasKind(receipts.get(transfer), Booking.Kind.CREDITED))
            .mapToLong(Booking.Transfer::amount)
            .sum();
    long balances = byGroup.values().stream().mapToLong(Bookings::balanceAfter).sum();
    if (balances + onTheirWay != 0) {
      judge.fail(
          "a constant sum",
          "the balances are %d, and the transfers on their way %d",
          balances,
          onTheirWay);
    }
    return unanswered;
  }

  private static boolean hasKind(@Nullable Booking booking, Booking.Kind kind) {
    return booking != null && booking.kind() == kind;
  }

  /** Checks the messages that one group has executed, and adds them to the receipts. */
  private void checkReceipts(List<Booking> bookings, Map<Booking.Transfer, Booking> receipts) {
    Map<Integer, Booking> lastBySender = new HashMap<>();
    for (Booking each : bookings.stream().filter(Bookings::isReceipt).toList()) {
      Booking.Transfer transfer = each.transfer();
      Booking sent = sendingOf(transfer).orElse(null);
      Booking earlier = receipts.put(transfer, each);
      Booking last = lastBySender.put(transfer.sender(), each);
      if (sent == null
          || !isNameOf(sent.partner(), each.group())
          || !isNameOf(each.partner(), transfer.sender())) {
        judge.fail(ONCE, "%s executes a message that was sent as %s", each, sent);
      } else if (earlier != null) {
        judge.fail(ONCE, "%s repeats %s", each, earlier);
      } else if (last != null && last.transfer().number() > transfer.number()) {
        judge.fail(ONCE, "%s follows %s", each, last);
      }
    }
  }

  /** A late repetition of a creation can give the name of a deleted group to a new one. */
  private boolean isNameOf(String name, int group) {
    return idOf(name) == group || names.isDeleted(name);
  }

  /** Checks the replies that one group has executed, and returns its transfers without one. */
  private List<Booking> checkReplies(
      List<Booking> bookings, Map<Booking.Transfer, Booking> receipts) {
    Map<String, Queue<Booking>> byTarget = new TreeMap<>();
    for (Booking each : bookings) {
      Queue<Booking> waiting = byTarget.computeIfAbsent(each.partner(), none -> new ArrayDeque<>());
      if (each.kind() == Booking.Kind.SENT) {
        waiting.add(each);
      } else if (isReply(each)) {
        Booking oldest = waiting.poll();
        Booking receipt = receipts.get(each.transfer());
        if (oldest == null
            || !oldest.transfer().equals(each.transfer())
            || !isTrue(each, receipt)) {
          judge.fail(
              TRUE_REPLIES,
              "%s; the oldest message is %s, and the target has %s",
              each,
              oldest,
              receipt);
        }
      }
    }
    return byTarget.values().stream().flatMap(Queue::stream).toList();
  }

  private boolean isTrue(Booking reply, @Nullable Booking receipt) {
    return switch (reply.kind()) {
      case CONFIRMED -> hasKind(receipt, Booking.Kind.CREDITED);
      case REFUNDED -> hasKind(receipt, Booking.Kind.REFUSED);
      case NO_GROUP ->
          receipt == null
              && (!toExisting.contains(reply.transfer()) || names.isDeleted(reply.partner()));
      case TARGET_DELETED -> names.isDeleted(reply.partner());
      default -> false;
    };
  }
}
