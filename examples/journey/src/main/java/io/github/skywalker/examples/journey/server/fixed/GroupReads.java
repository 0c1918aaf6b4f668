package io.github.skywalker.examples.journey.server.fixed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.server.groups.BarrierBatcher;
import io.github.skywalker.examples.journey.server.groups.DatabaseReader;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Patience;
import io.github.skywalker.examples.journey.server.groups.ReadSource;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.store.Database;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reads of one event loop in one static group. Thread: that event loop. */
final class GroupReads implements ReadSource {
  private final String description;
  private final BarrierBatcher barriers;
  private final DatabaseReader reader;

  private record Barriers(StaticGroups groups, int group) implements BarrierBatcher.Group {
    @Override
    public @Nullable String refusal() {
      return groups.availability().refusal(group);
    }

    @Override
    public CompletableFuture<Optional<String>> barrier() {
      return Patience.read(
              () -> LocalReplica.of(groups.node(), group).readBarrier(ReadConsistency.LINEARIZABLE),
              () -> refusal() == null)
          .handle((instance, failure) ->
              Optional.ofNullable(failure)
                  .map(why -> GroupErrors.ofRead(StaticGroups.describe(group), why)));
    }
  }

  GroupReads(StaticGroups groups, int group, GroupAccess access, DiskReaders readers) {
    Database database = groups.database(group);
    this.description = StaticGroups.describe(group);
    this.barriers = new BarrierBatcher(new Barriers(groups, group), access.loop());
    this.reader =
        new DatabaseReader(
            access,
            readers,
            database,
            (read, out) -> read.runOn(database, read.call().caller(), out));
  }

  @Override
  public void awaitBarrier(BarrierBatcher.Reader waiting) {
    barriers.add(waiting);
  }

  @Override
  public @Nullable EncodedReply readNow(LocalRead read) {
    try {
      return reader.readNow(read);
    } catch (IOException unreadable) {
      return DatabaseReader.failed(description, unreadable);
    }
  }

  @Override
  public CompletableFuture<List<EncodedReply>> readLater(List<LocalRead> reads) {
    return reader
        .readLater(reads)
        .exceptionally(failure -> List.of(DatabaseReader.failed(description, failure)));
  }

  /** Runs a query on the present state. */
  <T> CompletableFuture<T> ask(Database.Query<T> query) {
    return reader.ask(query);
  }

  /** Runs a query after a barrier. The event loop then converts the answer to a reply. */
  <T> CompletableFuture<Reply> query(Database.Query<T> query, Function<T, Reply> toReply) {
    return barrier()
        .thenCompose(error ->
            error.isPresent()
                ? completedFuture(Reply.error(error.get()))
                : ask(query)
                    .thenApply(toReply)
                    .exceptionally(failure -> DatabaseReader.failed(description, failure)));
  }

  void flush() {
    barriers.flush();
  }
}
