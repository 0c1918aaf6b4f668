package io.github.skywalker.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Effects;
import io.github.skywalker.coordination.LeaseTable.Lease;
import io.github.skywalker.coordination.Rows.Row;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated claims of each lock and election, in the order of their arrival. Exactly the first
 * claim of a queue has a token. Thread: apply loop.
 */
final class Queues {

  /** One claim in its queue. */
  static final class Place {
    final String queue;
    final Lease lease;
    final long id;

    /** 0 while the claim waits. */
    long token;

    private Place(String queue, Lease lease, long id) {
      this.queue = queue;
      this.lease = lease;
      this.id = id;
    }
  }

  private final LeaseTable leases;
  private final Rows rows;
  private final LongSupplier tokens;
  private final TreeMap<String, LinkedHashSet<Place>> byName = new TreeMap<>();
  private final TreeMap<Long, TreeMap<Long, Place>> byLease = new TreeMap<>();
  private int count;

  Queues(LeaseTable leases, Rows rows, LongSupplier tokens) {
    this.leases = leases;
    this.rows = rows;
    this.tokens = tokens;
  }

  int count() {
    return count;
  }

  boolean isTaken(String queue) {
    return byName.containsKey(queue);
  }

  Collection<Place> of(long lease) {
    TreeMap<Long, Place> places = byLease.get(lease);
    return places == null ? List.of() : places.values();
  }

  @Nullable Place find(long lease, long claim) {
    TreeMap<Long, Place> places = byLease.get(lease);
    return places == null ? null : places.get(claim);
  }

  /** Appends a claim. Returns its token, or 0 if it waits. */
  long enter(String queue, Lease lease, long claim, Effects effects) {
    boolean isFirst = !isTaken(queue);
    Place place = append(queue, lease, claim);
    if (isFirst) {
      grant(place, effects);
    }
    return place.token;
  }

  private Place append(String queue, Lease lease, long claim) {
    Place place = new Place(queue, lease, claim);
    byName.computeIfAbsent(queue, none -> new LinkedHashSet<>()).add(place);
    byLease.computeIfAbsent(lease.owner.lease(), none -> new TreeMap<>()).put(claim, place);
    count++;
    return place;
  }

  private void grant(Place place, Effects effects) {
    place.token = tokens.getAsLong();
    if (place.queue.charAt(0) == Protocol.ELECTION) {
      byte[] process = place.lease.owner.process().getBytes(UTF_8);
      rows.put(new Row(Protocol.leaderKey(place.queue), process, place.token, 0, 0), effects);
    }
  }

  void leave(Place place, Effects effects) {
    count--;
    TreeMap<Long, Place> ofLease = requireNonNull(byLease.get(place.lease.owner.lease()));
    ofLease.remove(place.id);
    if (ofLease.isEmpty()) {
      byLease.remove(place.lease.owner.lease());
    }
    LinkedHashSet<Place> queue = requireNonNull(byName.get(place.queue));
    queue.remove(place);
    if (queue.isEmpty()) {
      byName.remove(place.queue);
      if (place.queue.charAt(0) == Protocol.ELECTION) {
        rows.delete(Protocol.leaderKey(place.queue), effects);
      }
    } else if (place.token != 0) {
      Place next = queue.iterator().next();
      grant(next, effects);
      effects.emit(
          Protocol.grantKey(next.lease.owner.lease()),
          new Bytes().number(next.id).number(next.token).toArray());
    }
  }

  /** The waiting claims leave first, so that the lease is granted nothing on its way out. */
  void leaveAllOf(long lease, Effects effects) {
    of(lease).stream().filter(place -> place.token == 0).toList().forEach(p -> leave(p, effects));
    List.copyOf(of(lease)).forEach(place -> leave(place, effects));
  }

  Bytes writeHolders(Bytes out) {
    for (var queue : byName.values().stream().limit(Holder.MAX_LISTED).toList()) {
      Place first = queue.iterator().next();
      out.text(first.queue).text(first.lease.owner.process()).number(first.token);
      out.number(queue.size() - 1L).flag(leases.nanosLeft(first.lease) <= 0);
    }
    return out;
  }

  void save(Bytes out) {
    out.number(count);
    for (LinkedHashSet<Place> queue : byName.values()) {
      for (Place place : queue) {
        out.text(place.queue).number(place.lease.owner.lease());
        out.number(place.id).number(place.token);
      }
    }
  }

  void load(ByteBuffer in) {
    for (long left = in.getLong(); left > 0; left--) {
      Place place = append(Bytes.text(in), requireNonNull(leases.get(in.getLong())), in.getLong());
      place.token = in.getLong();
    }
  }
}
