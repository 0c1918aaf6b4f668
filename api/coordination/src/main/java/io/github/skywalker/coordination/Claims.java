package io.github.skywalker.coordination;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.coordination.Protocol.Owner;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The locks and leaderships that this process holds or awaits. Rule Y4. Thread: the loop. */
final class Claims {

  /**
   * One attempt to get a lock or a leadership. Exactly one of its first three methods is called.
   */
  abstract static class Claim {
    private final String queue;
    private final boolean mayWait;

    /** 0 until the claim is sent. It is new for each attempt, so that old grants match nothing. */
    private long id;

    private @Nullable Hold hold;

    /** The {@link Claims#lastNumber} of the grant. */
    private long grantedAt;

    Claim(String queue, boolean mayWait) {
      this.queue = queue;
      this.mayWait = mayWait;
    }

    abstract void granted(Hold hold);

    abstract void refused(Throwable reason);

    /** Called instead of a wait, if the claim may not wait. */
    void busy() {}

    /** Called after a grant, when the release is sent. */
    void handedOver() {}
  }

  private final GroupLink link;
  private final Owner owner;
  private final BooleanSupplier isLeaseValid;
  private final Runnable renewSoon;
  private final Set<Claim> all = new LinkedHashSet<>();
  private final Map<Long, Claim> sent = new TreeMap<>();

  /** The holds that have ended after {@link #stop}, and under which work may still run. */
  private final Set<Claim> retained = new LinkedHashSet<>();

  private CompletableFuture<Void> emptied = new CompletableFuture<>();

  /** Numbers the attempts and the grants, which tells whether they have preceded a renewal. */
  private long lastNumber;

  private long highestToken;
  private boolean isStarted;
  private boolean isRetaining;

  /** The thread that has closed the coordination without a suspension, or null. */
  private @Nullable Thread closer;

  /** Creates the refusal of new claims; null while they are accepted. */
  private @Nullable Supplier<NodeException> refusal;

  Claims(GroupLink link, Owner owner, BooleanSupplier isLeaseValid, Runnable renewSoon) {
    this.link = link;
    this.owner = owner;
    this.isLeaseValid = isLeaseValid;
    this.renewSoon = renewSoon;
  }

  long mark() {
    return lastNumber;
  }

  long highestToken() {
    return highestToken;
  }

  void start() {
    isStarted = true;
    all.forEach(this::send);
  }

  void add(Claim claim) {
    if (refusal != null) {
      claim.refused(refusal.get());
    } else if (all.add(claim) && isStarted) {
      send(claim);
    }
  }

  private void send(Claim claim) {
    sent.remove(claim.id);
    long id = ++lastNumber;
    claim.id = id;
    sent.put(id, claim);
    Bytes command = owner.writeTo(new Bytes().tag(Protocol.ACQUIRE));
    link.then(
        link.propose(command.number(id).text(claim.queue).flag(claim.mayWait)),
        output -> answered(id, output.getLong()),
        failure -> failed(id, failure));
  }

  private void answered(long id, long token) {
    Claim claim = sent.get(id);
    if (claim != null && token == Protocol.BUSY) {
      forget(claim);
      claim.busy();
    } else if (token > 0) {
      granted(id, token);
    }
  }

  private void failed(long id, Throwable failure) {
    Claim claim = sent.get(id);
    boolean isFinal = failure instanceof NodeException e && e.status() == Status.TOO_LARGE;
    if (claim != null && isFinal) {
      forget(claim);
      claim.refused(failure);
    } else {
      renewSoon.run();
    }
  }

  /** Takes a grant from an output or an event. It may be old, so it needs a valid lease. */
  void granted(long id, long token) {
    Claim claim = sent.get(id);
    if (claim == null || claim.hold != null) {
      return;
    } else if (!isLeaseValid.getAsBoolean()) {
      renewSoon.run();
      return;
    }
    highestToken = Math.max(highestToken, token);
    claim.grantedAt = ++lastNumber;
    claim.hold = new Hold(claim.queue, token, isLeaseValid, link, () -> ended(claim));
    claim.granted(claim.hold);
  }

  private void ended(Claim claim) {
    if (isStopped()) {
      retained.add(claim);
    } else {
      handOver(claim);
    }
    handOverUnused();
  }

  /** Hands over each hold that no callback uses any more. Rule Y3. */
  void handOverUnused() {
    for (Claim claim : List.copyOf(retained)) {
      Hold hold = Objects.requireNonNull(claim.hold);
      boolean isUsed =
          isRetaining || hold.isUsedByCallback() || (closer != null && hold.isInUse(closer));
      if (hold.isClosed() || !isUsed) {
        retained.remove(claim);
        handOver(claim);
      }
    }
  }

  /** Sets whether the holds that {@link #stop} ends stay with this process. */
  void retain(boolean isWanted) {
    isRetaining = isWanted;
    handOverUnused();
  }

  /** Lets each hold that {@link #stop} ends stay while another thread may work under it. */
  void retainUsedBesides(Thread exempt) {
    closer = exempt;
  }

  /** Whether work runs under a hold. After {@link #resume}, only the retained ones count. */
  boolean isInUse(Thread exempt) {
    return (isRetaining && !isStopped() ? retained : all)
        .stream().anyMatch(claim -> claim.hold != null && claim.hold.isInUse(exempt));
  }

  private void handOver(Claim claim) {
    CompletableFuture<Void> release = release(claim.id);
    if (claim.hold != null) {
      link.deliver(release, claim.hold.released);
    }
    forget(claim);
    claim.handedOver();
  }

  /** Ends a claim that waits. Its grant may be on the way, so the group gets a release. */
  void withdraw(Claim claim) {
    if (claim.hold == null && all.contains(claim)) {
      if (claim.id != 0) {
        var _ = release(claim.id);
      }
      forget(claim);
    }
  }

  private CompletableFuture<Void> release(long id) {
    Bytes command = new Bytes().tag(Protocol.RELEASE).number(owner.lease()).number(id);
    CompletableFuture<Void> result = link.propose(command).thenAccept(output -> {});
    var _ =
        result.exceptionally(failure -> {
          link.environment().execute(renewSoon);
          return null;
        });
    return result;
  }

  private void forget(Claim claim) {
    all.remove(claim);
    sent.remove(claim.id);
    if (isStopped() && all.isEmpty()) {
      emptied.complete(null);
    }
  }

  /**
   * Ends the holds that the group does not confirm. This must precede the extension of the lease.
   *
   * @param inGroup the token of each claim of this lease at a renewal; 0 if the claim waits
   * @param mark the {@link #mark} when that renewal was sent
   */
  void loseUnconfirmed(Map<Long, Long> inGroup, long mark) {
    for (Claim claim : sent.values()) {
      Long token = inGroup.get(claim.id);
      boolean isGrantedSince = token != null && token == 0 && claim.grantedAt > mark;
      if (claim.hold != null && claim.id <= mark && !isGrantedSince) {
        if (token == null || token != claim.hold.token()) {
          claim.hold.lose();
        }
      }
    }
  }

  /** Repeats the lost commands, and takes the missed grants. See {@link #loseUnconfirmed}. */
  void reconcile(Map<Long, Long> inGroup, long mark) {
    inGroup.forEach((id, token) -> {
      if (!sent.containsKey(id)) {
        var _ = release(id);
      } else if (token != 0) {
        granted(id, token);
      }
    });
    for (Claim claim : List.copyOf(sent.values())) {
      if (claim.hold == null && claim.id <= mark && !inGroup.containsKey(claim.id)) {
        send(claim);
      }
    }
  }

  void loseAll() {
    for (Claim claim : all) {
      if (claim.hold != null) {
        claim.hold.lose();
      }
    }
  }

  /** Ends all claims. Refuses new ones. The future completes when all holds are handed over. */
  CompletableFuture<Void> stop(Supplier<NodeException> reason) {
    refusal = reason;
    for (Claim claim : List.copyOf(all)) {
      if (claim.hold == null) {
        withdraw(claim);
        claim.refused(reason.get());
      }
    }
    loseAll();
    return all.isEmpty() ? CompletableFuture.completedFuture(null) : emptied;
  }

  boolean isStopped() {
    return refusal != null;
  }

  void resume() {
    refusal = null;
    emptied.complete(null);
    emptied = new CompletableFuture<>();
  }
}
