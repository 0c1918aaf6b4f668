package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * A command that is executed in several groups, and whose replies are merged. The groups execute
 * their parts independently, so the command is not atomic. Thread: the event loop of the
 * connection.
 */
public final class FanOut {

  private final GroupAccess access;
  private final CommandSpec spec;
  private final Request.Call call;
  private final boolean resp3;
  private final boolean mayBeOld;
  private long replyBytes;

  /**
   * Prepares a command.
   *
   * @param mayBeOld see {@link GroupAccess#prepare}
   */
  public FanOut(
      GroupAccess access, CommandSpec spec, Request.Call call, boolean resp3, boolean mayBeOld) {
    this.access = access;
    this.spec = spec;
    this.call = call;
    this.resp3 = resp3;
    this.mayBeOld = mayBeOld;
  }

  /** Whether a command has no keys, and concerns all groups. */
  public static boolean concernsAllGroups(CommandSpec spec) {
    return switch (spec.name()) {
      case "dbsize", "keys", "scan", "randomkey", "flushall", "flushdb", "script", "config" -> true;
      default -> false;
    };
  }

  /** Whether a command treats each of its keys separately. */
  public static boolean canSplit(CommandSpec spec) {
    return switch (spec.name()) {
      case "del", "unlink", "exists", "touch", "mget" -> true;
      default -> false;
    };
  }

  /** Sends each key to its group. */
  public CompletableFuture<Reply> split() {
    SortedMap<Integer, List<byte[]>> words = new TreeMap<>();
    List<Integer> order = new ArrayList<>();
    for (byte[] key : call.from(1)) {
      int group = access.partOf(key);
      order.add(group);
      words.computeIfAbsent(group, each -> new ArrayList<>(List.of(call.words()[0]))).add(key);
    }
    List<CompletableFuture<EncodedReply>> parts = new ArrayList<>();
    words.forEach((group, own) ->
        parts.add(execute(group, new Request.Call(own.toArray(byte[][]::new)).by(call.caller()))));
    List<Integer> groups = List.copyOf(words.keySet());
    return GroupAccess.all(parts)
        .thenApply(replies ->
            merge(
                replies,
                spec.name().equals("mget") ? all -> interleave(all, groups, order) : FanOut::sum));
  }

  /**
   * Executes a command without keys.
   *
   * @param listed the groups whose keys this server counts and lists, in ascending order
   */
  public CompletableFuture<Reply> broadcast(List<Integer> listed) {
    if (spec.name().equals("scan")) {
      return scan(listed);
    }
    return access
        .broadcast(spec, call, resp3, mayBeOld, listed, this::limit)
        .thenApply(replies -> merge(replies, this::combine));
  }

  private Reply combine(List<EncodedReply> replies) {
    return switch (spec.name()) {
      case "dbsize" -> sum(replies);
      case "keys" -> concatenate(replies);
      case "randomkey" -> anyKey(replies);
      default ->
          call.size() > 1 && call.keyword(1).equals("exists") ? existing(replies) : replies.get(0);
    };
  }

  private CompletableFuture<Reply> scan(List<Integer> listed) {
    GroupAccess.Part next = access.nextScan(call, listed);
    if (next != null) {
      return execute(next.group(), next.call()).thenApply(reply -> reply);
    }
    return CompletableFuture.completedFuture(to -> {
      to.array(2);
      to.bulk("0");
      to.array(0);
    });
  }

  private CompletableFuture<EncodedReply> execute(int group, Request.Call part) {
    return access.execute(group, spec, part, resp3, mayBeOld).thenApply(this::limit);
  }

  private EncodedReply limit(EncodedReply part) {
    replyBytes += part.length();
    return replyBytes <= DataLimits.REPLY_BYTES
        ? part
        : EncodedReply.of(
            Reply.error(
                "ERR the reply has more than "
                    + DataLimits.REPLY_BYTES
                    + " bytes; ask for fewer keys"));
  }

  private Reply merge(List<EncodedReply> replies, Function<List<EncodedReply>, Reply> merger) {
    List<EncodedReply> errors = replies.stream().filter(EncodedReply::isError).toList();
    return errors.isEmpty() ? merger.apply(replies) : failure(errors, replies.size());
  }

  /**
   * Merges the errors of the groups. The result says that a write had no effect only if that is
   * true in every group.
   */
  private Reply failure(List<EncodedReply> errors, int parts) {
    EncodedReply worst =
        errors.stream()
            .filter(error -> error.header().startsWith("UNKNOWN"))
            .findFirst()
            .orElse(errors.get(0));
    if (spec.isReadOnly() || errors.size() == parts) {
      return worst;
    }
    return Reply.error(
        "UNKNOWN the command was executed in "
            + (parts - errors.size())
            + " of "
            + parts
            + " groups, but not in all: "
            + worst.header());
  }

  private static Reply sum(List<EncodedReply> replies) {
    return Reply.number(replies.stream().mapToLong(EncodedReply::number).sum());
  }

  private static Reply concatenate(List<EncodedReply> replies) {
    return to -> {
      to.array((int) replies.stream().mapToLong(EncodedReply::number).sum());
      replies.forEach(reply -> reply.content().write(to));
    };
  }

  private static Reply interleave(
      List<EncodedReply> replies, List<Integer> groups, List<Integer> order) {
    List<Iterator<EncodedReply>> values =
        replies.stream().map(reply -> reply.elements().iterator()).toList();
    return Reply.array(
        order.stream()
            .map(group -> values.get(Collections.binarySearch(groups, group)).next())
            .toList());
  }

  private static Reply anyKey(List<EncodedReply> replies) {
    List<EncodedReply> keys = replies.stream().filter(reply -> !reply.isNull()).toList();
    return keys.isEmpty()
        ? ReplyWriter::nothing
        : keys.get(ThreadLocalRandom.current().nextInt(keys.size()));
  }

  /** Merges the replies to SCRIPT EXISTS. A script exists if any group has it. */
  private static Reply existing(List<EncodedReply> replies) {
    List<EncodedReply> merged = replies.get(0).elements();
    for (EncodedReply reply : replies) {
      List<EncodedReply> found = reply.elements();
      for (int i = 0; i < found.size(); i++) {
        if (found.get(i).number() != 0) {
          merged.set(i, found.get(i));
        }
      }
    }
    return Reply.array(merged);
  }
}
