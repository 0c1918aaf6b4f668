package io.github.skywalker.examples.journey.server.routing;

import static java.util.Objects.requireNonNullElseGet;

import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.SlotScope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Executes one command, such as DBSIZE or FLUSHALL, for all slots of a managed cluster. Each group
 * reports the slots for which it has executed the command. A read is repeated until each slot is
 * counted once. A write is repeated in the groups that have received the missing slots. Thread: the
 * event loop.
 */
final class SlotBroadcast {

  private record Part(@Nullable EncodedReply reply, BitSet slots) {}

  private record Attempt(RoutedCommand command, CompletableFuture<Part> part)
      implements RoutedBatcher.Receiver {
    @Override
    public void decided(@Nullable Outcome outcome, BitSet slots) {
      part.complete(new Part(outcome == null ? null : outcome.reply(0), slots));
    }
  }

  private final GroupDirectory cluster;
  private final SlotAccess access;
  private final Request.Call call;
  private final boolean resp3;
  private final boolean isRead;
  private final long deadline = System.nanoTime() + SlotRouter.PATIENCE_NANOS;
  private final List<EncodedReply> replies = new ArrayList<>();
  private final BitSet covered = new BitSet();
  private final CompletableFuture<List<EncodedReply>> result = new CompletableFuture<>();

  SlotBroadcast(SlotAccess access, Request.Call call, boolean resp3, boolean isRead) {
    this.cluster = access.cluster();
    this.access = access;
    this.call = call;
    this.resp3 = resp3;
    this.isRead = isRead;
  }

  /** Returns the replies of all groups. If one is an error, slots may be missing. */
  CompletableFuture<List<EncodedReply>> everywhere() {
    round(true);
    return result;
  }

  /** Returns the replies of some groups, for the slots that they have at that moment. */
  CompletableFuture<List<EncodedReply>> in(List<Integer> groups) {
    return executeIn(cluster.map(), groups)
        .thenApply(parts ->
            parts.stream()
                .map(part -> requireNonNullElseGet(part.reply(), SlotBroadcast::notServed))
                .toList());
  }

  private static EncodedReply notServed() {
    return EncodedReply.of(Reply.error(SlotRouter.NOT_SERVED));
  }

  private void round(boolean isFirst) {
    SlotMap map = cluster.map();
    if (isRead) {
      replies.clear();
      covered.clear();
    }
    IntStream groups =
        isFirst || isRead
            ? IntStream.range(0, map.groups())
            : IntStream.range(0, Slots.COUNT)
                .filter(slot -> !covered.get(slot))
                .map(map::serverOf)
                .filter(group -> group != SlotMap.NO_GROUP)
                .distinct();
    var _ = executeIn(map, groups.boxed().toList()).thenAccept(this::ended);
  }

  private void ended(List<Part> parts) {
    boolean overlaps = false;
    for (Part part : parts) {
      if (part.reply() != null) {
        replies.add(part.reply());
        overlaps |= covered.intersects(part.slots());
        covered.or(part.slots());
      }
    }
    if (replies.stream().anyMatch(EncodedReply::isError)
        || (covered.cardinality() == Slots.COUNT && !(isRead && overlaps))) {
      result.complete(replies);
    } else if (System.nanoTime() - deadline > 0) {
      replies.add(notServed());
      result.complete(replies);
    } else {
      cluster.hurry(SlotScope.EACH);
      var _ =
          access
              .loop()
              .schedule(() -> round(false), SlotRouter.RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private CompletableFuture<List<Part>> executeIn(SlotMap map, List<Integer> groups) {
    List<CompletableFuture<Part>> parts =
        groups.stream()
            .filter(group -> map.id(group) != SlotMap.NO_GROUP)
            .map(group -> isRead ? read(map.id(group)) : propose(map.id(group)))
            .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> parts.stream().map(CompletableFuture::join).toList());
  }

  /** Reads in a group. If only the log can decide that a key has expired, it proposes the read. */
  private CompletableFuture<Part> read(int id) {
    return access
        .reader()
        .readIn(id, List.of(SlotReader.toRead(call, resp3, SlotScope.EACH_READ)))
        .thenCompose(answered ->
            answered.replies().isEmpty()
                ? propose(id)
                : CompletableFuture.completedFuture(
                    new Part(access.reader().take(answered, 0, call), answered.owned())));
  }

  private CompletableFuture<Part> propose(int id) {
    CompletableFuture<Part> part = new CompletableFuture<>();
    long connection = call.caller() == null ? Proposal.ANONYMOUS : call.caller().id();
    Attempt attempt = new Attempt(new RoutedCommand.Single(connection, call, resp3), part);
    access.router().batcher(id).addAlone(isRead ? SlotScope.EACH_READ : SlotScope.EACH, 0, attempt);
    return part;
  }
}
