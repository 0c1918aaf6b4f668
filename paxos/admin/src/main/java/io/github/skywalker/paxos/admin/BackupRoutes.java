package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LostMessages;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.operations.Names;
import io.github.skywalker.paxos.operations.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Serves the pieces of a backup, the steps of an import, and the recovery of managed groups.
 * Thread: any.
 */
record BackupRoutes(Node node) {

  private static final String NODE = "node";
  private static final int MAX_PIECE_BYTES = 1 << 20;

  /** Returns the name of the cluster, and the groups that this node has and lacks. */
  CompletableFuture<Response> content() {
    Optional<String> refusal = ClusterBackup.whyNoSource(node);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Response.error(CONFLICT, refusal.get()));
    }
    return orRefusal(() ->
        withStamp(
            Map.of(
                "cluster",
                node.clusterName(),
                "managed",
                ClusterBackup.isManaged(node),
                "groups",
                node.groups(),
                "otherGroups",
                node.control().otherGroups().keySet())));
  }

  CompletableFuture<Response> checkpoint(Parameters given) {
    int group = given.number("group");
    return orRefusal(() ->
        ClusterBackup.isManaged(node)
            ? node.control()
                .catalog()
                .checkpoint(group)
                .thenCompose(
                    taken -> withStamp(Map.of("instance", taken.instance(), NODE, taken.nodeId())))
            : ClusterBackup.checkpoint(node, group)
                .thenCompose(instance -> withStamp(Map.of("instance", instance))));
  }

  /** Asks the guard of the service, whose refusal also stops a tool that ignores the stamp. */
  private CompletableFuture<Response> withStamp(Map<String, Object> fields) {
    return node.control()
        .backupStamp()
        .thenApply(stamp -> {
          Map<String, Object> all = new HashMap<>(fields);
          if (!stamp.isEmpty()) {
            all.put("stamp", stamp);
          }
          return Response.json(OK, all);
        });
  }

  CompletableFuture<Response> piece(Parameters given) {
    int holder = given.has(NODE) ? given.node(node) : 0;
    int group = given.number("group");
    long instance = given.longNumber("instance");
    int file = given.number("file");
    long offset = given.longNumber("offset");
    int length = Math.min(given.number("length"), MAX_PIECE_BYTES);
    return orRefusal(() ->
        (holder == 0
                ? node.control().readCheckpoint(group, instance, file, offset, length)
                : node.control()
                    .catalog()
                    .readCheckpoint(
                        group, new Catalog.Taken(holder, instance), file, offset, length))
            .thenApply(piece -> new Response(OK, "application/octet-stream", piece)));
  }

  CompletableFuture<Response> importStep(byte[] step) {
    return orRefusal(() ->
        node.control()
            .importStep(step)
            .thenApply(result -> new Response(OK, "application/octet-stream", result)));
  }

  CompletableFuture<Response> lostMessages() {
    return orRefusal(() -> node.control().catalog().lostMessages().thenApply(BackupRoutes::report));
  }

  private static Response report(LostMessages lost) {
    return Response.json(
        OK,
        Map.of(
            "ranges",
            lost.ranges().stream().map(BackupRoutes::row).toList(),
            "uncheckedGroups",
            lost.uncheckedGroups()));
  }

  private static Map<String, Object> row(LostMessages.Range range) {
    return Map.of(
        "sender",
        range.sender(),
        "senderId",
        range.senderId(),
        "target",
        range.target(),
        "first",
        range.first(),
        "last",
        range.last(),
        "lostBy",
        range.lostBy().name());
  }

  CompletableFuture<Response> outages() {
    return orRefusal(() ->
        node.control()
            .catalog()
            .outages()
            .thenApply(all -> Response.json(OK, Map.of("outages", json(all)))));
  }

  private List<Map<String, Object>> json(List<Catalog.Outage> outages) {
    Set<Integer> shards =
        outages.stream()
            .flatMap(outage -> Shard.ofGroup(outage.name()).stream())
            .map(Shard::name)
            .distinct()
            .flatMap(name -> node.control().catalog().shardsOf(name).stream())
            .collect(Collectors.toSet());
    return outages.stream().map(each -> json(each, shards.contains(each.group()))).toList();
  }

  private static Map<String, Object> json(Catalog.Outage outage, boolean isShard) {
    return Map.of(
        "isShard",
        isShard,
        "group",
        outage.group(),
        "name",
        outage.name(),
        "survivor",
        outage.survivor(),
        "chosenUpTo",
        outage.chosenUpTo(),
        "reportedUpTo",
        outage.reportedUpTo());
  }

  CompletableFuture<Response> recover(Parameters given) {
    int group = given.number("group");
    return orRefusal(() ->
        node.control()
            .catalog()
            .recoverGroup(group, Names.nodesOf(node, given.text("stopped")))
            .thenApply(id -> Response.json(OK, Map.of("group", id))));
  }

  private static CompletableFuture<Response> orRefusal(Supplier<CompletableFuture<Response>> call) {
    return CompletableFuture.completedFuture(call)
        .thenCompose(Supplier::get)
        .exceptionally(failure -> Response.error(CONFLICT, Request.reason(failure)));
  }
}
