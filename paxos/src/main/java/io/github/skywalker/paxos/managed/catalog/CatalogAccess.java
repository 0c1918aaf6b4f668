package io.github.skywalker.paxos.managed.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends commands to the catalog, and brings the copy of this node up to date. The futures are
 * completed by threads that run no code of the application.
 *
 * <p>Thread: any.
 */
public record CatalogAccess(
    ClusterView view, RequestRouter<Integer> router, CatalogLoading loading) {

  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** See {@link CatalogLoading#await}. */
  public CompletableFuture<Void> loaded() {
    return loading.await();
  }

  /** Executes a command. The future completes when this node's copy of the catalog contains it. */
  public CompletableFuture<CatalogResult> submit(CatalogCommand.Builder command) {
    CompletableFuture<ProposeResult> proposed = new CompletableFuture<>();
    router.propose(
        GroupKey.of(Catalog.GROUP),
        command.build().toByteArray(),
        ProposeOptions.DEFAULT,
        TIMEOUT,
        proposed::complete);
    return proposed.thenCompose(outcome -> {
      CatalogResult result = resultOf(outcome);
      Group catalog = view.local(Catalog.GROUP);
      boolean isApplied = catalog != null && catalog.applier().appliedUpTo() >= outcome.instance();
      return isApplied
          ? CompletableFuture.completedFuture(result)
          : catchUp().thenApply(applied -> result);
    });
  }

  /** Returns the result of a command, or throws its failure or refusal. */
  public static CatalogResult resultOf(ProposeResult outcome) {
    if (!(outcome.output() instanceof byte[] bytes)) {
      throw new NodeException(
          outcome.status() == Status.OK ? Status.TIMEOUT : outcome.status(),
          "The catalog has not answered: " + outcome.detail());
    }
    try {
      CatalogResult result = CatalogResult.parseFrom(bytes);
      CatalogCommands.requireDone(result);
      return result;
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("The result of the catalog cannot be read", malformed);
    }
  }

  /** Completes when this node's copy of the catalog contains all earlier commands. */
  public CompletableFuture<Long> catchUp() {
    return loading.await().thenCompose(loaded -> readBarrier());
  }

  private CompletableFuture<Long> readBarrier() {
    Group catalog = view.local(Catalog.GROUP);
    return catalog == null
        ? Completions.failed(Status.UNAVAILABLE, CatalogLoading.CLOSING)
        : catalog.reads().libraryBarrier(null);
  }

  /** Like {@link #submit}, without the result. */
  public CompletableFuture<Void> run(CatalogCommand.Builder command) {
    return submit(command).thenAccept(result -> {});
  }
}
