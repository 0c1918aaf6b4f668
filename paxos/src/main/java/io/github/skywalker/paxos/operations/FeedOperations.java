package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.Definition.define;
import static io.github.skywalker.paxos.operations.Parameter.CONSUMER;
import static io.github.skywalker.paxos.operations.Parameter.NAMED_GROUP;

import com.google.common.collect.ObjectArrays;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** The entries of the table {@link Operations} for the feed of a group. */
final class FeedOperations {
  /** A machine may send to any text, including commands for a terminal. */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

  private FeedOperations() {}

  static List<Operation> all() {
    return List.of(
        define("feed", "Prints the positions, consumers and unanswered messages of a group.")
            .reads((node, request) ->
                Operations.feedOf(node, request.text(NAMED_GROUP))
                    .status()
                    .thenApply(FeedOperations::rows))
            .takes(NAMED_GROUP)
            .withShards(ShardUse.EACH)
            .shows(FeedOperations::describe),
        define("remove-consumer", "Removes a named consumer from the feed of a group.")
            .changes(FeedOperations::removeConsumer)
            .takes(NAMED_GROUP, CONSUMER)
            .withShards(ShardUse.WHERE_IT_APPLIES)
            .warns(
                "Group {group} will forget the position of consumer \"{consumer}\", and may delete"
                    + " the events that it has not read.")
            .shows(
                ShardRequests.saying(
                    "Consumer \"{consumer}\" is removed. Its position was {position}.")),
        define("trim-feed", "Deletes the events of a group that no named consumer needs.")
            .changes(FeedOperations::trim)
            .takes(NAMED_GROUP)
            .withShards(ShardUse.EACH)
            .warns(
                "Group {group} will delete all events that no named consumer needs. Subscribers"
                    + " without a name that have not read them will fall behind.")
            .shows(
                ShardRequests.saying(
                    "Deleted {deleted} events. The feed keeps {events} events, {bytes} bytes.")));
  }

  /** Returns a row for the events, one for each consumer, and one for each target. */
  private static List<Row> rows(FeedStatus feed) {
    long oldest = feed.oldest().number();
    long newest = feed.newest().number();
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row()
            .with("oldest", feed.oldest())
            .with("newest", feed.newest())
            .with("events", newest - oldest)
            .with("bytes", feed.bytes()));
    feed.consumers()
        .forEach((name, position) ->
            rows.add(
                row(name, position)
                    .with("lag", newest - position.number())
                    .with("deleted", Math.max(0, oldest - position.number()))));
    feed.unanswered()
        .forEach((target, messages) ->
            rows.add(
                new Row()
                    .with("target", UNPRINTABLE.matcher(target).replaceAll("?"))
                    .with("unanswered", messages)));
    return rows;
  }

  private static Row row(String consumer, FeedPosition position) {
    return new Row().with("consumer", consumer).with("position", position);
  }

  private static String describe(List<Row> rows) {
    if (rows.isEmpty()) {
      return ""; // No shard has answered.
    }
    List<Row> consumers = rows.stream().filter(row -> row.has("consumer")).toList();
    List<Row> targets = rows.stream().filter(row -> row.has("unanswered")).toList();
    List<Row> events = rows.stream().filter(row -> row.has("events")).toList();
    return table(events, "events", "bytes", "oldest", "newest")
        + "\n"
        + (consumers.isEmpty()
            ? (ShardRequests.areOfShards(rows) ? "No shard has a" : "The group has no")
                + " named consumer.\n"
            : table(consumers, "consumer", "position", "lag", "deleted"))
        + "\n"
        + (targets.isEmpty()
            ? "No message waits for a reply.\n"
            : table(targets, "target", "unanswered"));
  }

  private static String table(List<Row> rows, String... columns) {
    return Views.table(
        rows,
        ShardRequests.areOfShards(rows)
            ? ObjectArrays.concat(ShardRequests.SHARD, columns)
            : columns);
  }

  private static CompletableFuture<List<Row>> trim(Node node, Request request) {
    GroupFeed feed = Operations.feedOf(node, request.text(NAMED_GROUP));
    return feed.status()
        .thenCompose(before ->
            feed.trim(before.newest())
                .thenCompose(done -> feed.status())
                .thenApply(after -> List.of(trimmed(before, after))));
  }

  private static Row trimmed(FeedStatus before, FeedStatus after) {
    return rows(after)
        .get(0)
        .with("deleted", Math.max(0, after.oldest().number() - before.oldest().number()));
  }

  /**
   * Refuses an unknown name: after a typing error, the intended consumer would still hold events
   * back.
   */
  private static CompletableFuture<List<Row>> removeConsumer(Node node, Request request) {
    GroupFeed feed = Operations.feedOf(node, request.text(NAMED_GROUP));
    String name = request.text(CONSUMER);
    return feed.status()
        .thenCompose(status -> {
          FeedPosition position = status.consumers().get(name);
          if (position == null) {
            throw new NodeException(
                Status.CONFLICT,
                "The group has no consumer \"" + name + "\". \"feed\" lists its consumers");
          }
          return feed.removeConsumer(name).thenApply(done -> List.of(row(name, position)));
        });
  }
}
