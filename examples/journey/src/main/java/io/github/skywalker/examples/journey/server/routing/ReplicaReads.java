package io.github.skywalker.examples.journey.server.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.server.groups.BarrierBatcher;
import io.github.skywalker.examples.journey.server.groups.DatabaseReader;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Patience;
import io.github.skywalker.examples.journey.server.groups.ReadSource;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.RelayedClient;
import io.github.skywalker.examples.journey.store.SlotScope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reads of one event loop in a replica on this server. They need no encoding and no turn in the
 * apply loop. If the replica closes or fails, its remaining reads go to the other replicas. Thread:
 * the event loop.
 */
final class ReplicaReads implements ReadSource {
  private static final Logger log = LoggerFactory.getLogger(ReplicaReads.class);

  private final class Barriers implements BarrierBatcher.Group {
    @Override
    public @Nullable String refusal() {
      return cluster.refusal(replica.id());
    }

    @Override
    public CompletableFuture<Optional<String>> barrier() {
      if (!replica.equals(cluster.memberReplica(replica.id()))) {
        hasEnded = true;
      }
      return hasEnded
          ? completedFuture(Optional.empty())
          : Patience.read(
                  () ->
                      LocalReplica.of(cluster.node(), replica.id())
                          .readBarrier(ReadConsistency.LINEARIZABLE),
                  () -> refusal() == null)
              .handle((instance, failure) -> failure == null ? Optional.empty() : errorOf(failure));
    }

    /** Thread: any. */
    private Optional<String> errorOf(Throwable failure) {
      if (GroupErrors.cause(failure) instanceof NodeException known
          && (known.status() == Status.TIMEOUT || known.status() == Status.OVERLOADED)) {
        return Optional.of(GroupErrors.ofRead(cluster.describe(replica.id()), failure));
      }
      end(failure);
      return Optional.empty();
    }
  }

  private final GroupDirectory cluster;
  private final ManagedReplica replica;
  private final ReadSource elsewhere;
  private final BarrierBatcher barriers;
  private final DatabaseReader reader;
  private volatile boolean hasEnded;

  ReplicaReads(SlotAccess access, DiskReaders readers, ManagedReplica replica) {
    this.cluster = access.cluster();
    this.replica = replica;
    this.elsewhere = access.reader();
    this.barriers = new BarrierBatcher(new Barriers(), access.loop());
    this.reader = new DatabaseReader(access, readers, replica.database(), this::run);
  }

  /** Whether this object still reads a replica. */
  boolean reads(@Nullable ManagedReplica present) {
    return !hasEnded && replica.equals(present);
  }

  private void end(Throwable failure) {
    hasEnded = true;
    log.debug("Reads leave the replica of group {}", replica.id(), failure);
  }

  /** Thread: any, while the database is locked. */
  private boolean run(LocalRead read, Replies out) throws IOException {
    SlotState slots = replica.slots();
    if (slots == null || !SlotScope.isServed(read.scope(), slots)) {
      return false;
    }
    CommandClient caller = read.call().caller();
    if (caller != null && cluster.audience().tracks(caller.id())) {
      long position = replica.position();
      long id = caller.id();
      caller =
          new RelayedClient(id, caller, keys -> cluster.track(replica.id(), position, keys, id));
    }
    return read.runOn(replica.database(), caller, out);
  }

  @Override
  public void awaitBarrier(BarrierBatcher.Reader waiting) {
    barriers.add(waiting);
  }

  @Override
  public @Nullable EncodedReply readNow(LocalRead read) {
    try {
      return hasEnded ? null : reader.readNow(read);
    } catch (IOException unreadable) {
      end(unreadable);
      return null;
    }
  }

  @Override
  public CompletableFuture<List<EncodedReply>> readLater(List<LocalRead> reads) {
    if (hasEnded) {
      return elsewhere.readLater(reads);
    }
    return reader
        .readLater(reads)
        .exceptionallyCompose(failure -> {
          if (replica.isUsable()) {
            return completedFuture(
                List.of(DatabaseReader.failed(cluster.describe(replica.id()), failure)));
          }
          end(failure);
          return elsewhere.readLater(reads);
        });
  }

  void flush() {
    barriers.flush();
  }
}
