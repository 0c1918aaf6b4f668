package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.groups.FanOut;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.session.CommandTable;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watched keys of a connection, and its commands between MULTI and EXEC. EXEC proposes both
 * together, and the database executes all commands or none. Thread: the event loop of the
 * connection.
 */
final class Transaction {

  private static final Reply QUEUED = Reply.simple("QUEUED");
  private static final String TOO_LONG =
      "ERR a transaction with its watched keys may have at most "
          + Limits.PROPOSAL_BYTES
          + " bytes";

  private record Queued(CommandTable.Entry entry, Request.Call call) {}

  private final Services services;
  private final GroupAccess access;
  private final Pipeline pipeline;
  private final long connection;
  private final List<Queued> queued = new ArrayList<>();
  private final List<byte[]> keys = new ArrayList<>();

  /** The token of each watched key, for {@link Proposal#watch}. */
  private final Map<ByteBuffer, Long> watched = new HashMap<>();

  private int bytes;
  private boolean isOpen;
  private boolean hasError;
  private boolean hasFailedWatch;

  Transaction(Services services, GroupAccess access, Pipeline pipeline, long connection) {
    this.services = services;
    this.access = access;
    this.pipeline = pipeline;
    this.connection = connection;
  }

  /** Whether the client has sent MULTI. */
  boolean isOpen() {
    return isOpen;
  }

  int heldBytes() {
    return bytes;
  }

  Reply multi() {
    if (isOpen) {
      return Reply.error("ERR MULTI calls can not be nested");
    }
    isOpen = true;
    return Reply.OK;
  }

  Reply discard() {
    return isOpen ? clear() : Reply.error("ERR DISCARD without MULTI");
  }

  /** Forgets the commands and the watched keys. */
  Reply clear() {
    queued.clear();
    keys.clear();
    watched.clear();
    bytes = 0;
    isOpen = false;
    hasError = false;
    hasFailedWatch = false;
    return Reply.OK;
  }

  /** Notes that a command was refused. An open transaction can then only be discarded. */
  void commandRefused() {
    hasError = isOpen;
  }

  /** Returns the reason why a command cannot be added; otherwise null. */
  private @Nullable String refusal(Request.Call call, List<byte[]> ownKeys) {
    if (services.groups.usesFormat1()) {
      return Store.NOT_FINALIZED;
    }
    if (bytes + call.bytes() > Limits.PROPOSAL_BYTES) {
      return TOO_LONG;
    }
    if (!services.router.areTogether(ownKeys)) {
      return services.router.crossSlot();
    }
    return ownKeys.isEmpty() ? null : services.router.redirection(groupOf(ownKeys), ownKeys.get(0));
  }

  private int groupOf(List<byte[]> together) {
    return together.isEmpty() ? 0 : services.groups.store().groupOf(together.get(0));
  }

  /**
   * Executes WATCH. If it fails, the next EXEC fails too, because the client may have sent EXEC
   * without waiting for the reply to WATCH.
   */
  CompletableFuture<Reply> watch(Request.Call call) {
    if (isOpen) {
      return CompletableFuture.completedFuture(
          Reply.error("ERR WATCH inside MULTI is not allowed"));
    }
    boolean hadFailed = hasFailedWatch;
    hasFailedWatch = true;
    String refusal = refusal(call, call.from(1));
    if (refusal != null) {
      return CompletableFuture.completedFuture(Reply.error(refusal));
    }
    return access.query(
        groupOf(call.from(1)),
        database -> {
          for (byte[] key : call.from(1)) {
            if (watched.putIfAbsent(ByteBuffer.wrap(key), database.watch(key)) == null) {
              keys.add(key);
              bytes += key.length + Limits.ARRAY_OVERHEAD;
            }
          }
          hasFailedWatch = hadFailed;
          return Reply.OK;
        });
  }

  /** Adds a command to the open transaction. */
  Reply queue(CommandTable.Entry entry, Request.Call sent) throws IOException {
    CommandSpec spec = entry.data();
    List<byte[]> ownKeys = spec == null ? List.of() : spec.keys(sent.words());
    Request.Call call =
        spec == null
            ? sent
            : services.groups.withScript(groupOf(ownKeys.isEmpty() ? keys : ownKeys), spec, sent);
    String refusal;
    if (entry.flags().contains("no_multi")) {
      refusal = "ERR Command not allowed inside a transaction";
    } else if (spec != null && FanOut.concernsAllGroups(spec) && services.groups.count() > 1) {
      refusal =
          "CROSSSLOT '" + entry.name() + "' concerns all slots; send it outside the transaction";
    } else {
      refusal = refusal(call, ownKeys);
    }
    if (refusal != null) {
      commandRefused();
      return Reply.error(refusal);
    }
    queued.add(new Queued(entry, call));
    keys.addAll(ownKeys);
    bytes += call.bytes();
    return QUEUED;
  }

  /**
   * Begins EXEC; returns false if it must wait for earlier commands.
   *
   * @param local executes a queued command that needs no database; takes the name and the call
   */
  boolean exec(boolean resp3, BiFunction<String, Request.Call, Reply> local) {
    if (!isOpen) {
      pipeline.refuse("ERR EXEC without MULTI");
      return true;
    }
    if (hasError) {
      pipeline.refuse("EXECABORT Transaction discarded because of previous errors.");
    } else if (!services.router.areTogether(keys)) {
      pipeline.refuse(services.router.crossSlot());
    } else if (services.groups.usesFormat1()) {
      pipeline.refuse(Store.NOT_FINALIZED);
    } else if (hasFailedWatch) {
      pipeline.answer(ReplyWriter::noArray, 0);
    } else if (pipeline.hasReads(groupOf(keys))) {
      return false;
    } else {
      propose(groupOf(keys), resp3, local);
    }
    clear();
    return true;
  }

  private void propose(int group, boolean resp3, BiFunction<String, Request.Call, Reply> local) {
    List<Queued> all = List.copyOf(queued);
    List<Request.Call> calls =
        all.stream().filter(each -> each.entry().data() != null).map(Queued::call).toList();
    Consumer<Outcome> receiver =
        pipeline.write(group, bytes + 1, 0, outcome -> reply(outcome, all, local));
    if (calls.size() < all.size()) {
      pipeline.holdLater();
    }
    if (watched.isEmpty()) {
      access.proposals(group).addAll(connection, calls, resp3, receiver);
      return;
    }
    Proposal proposal = new Proposal().from(connection);
    // The watched keys come first, because WATCH is not allowed after MULTI.
    for (byte[] key : keys.subList(0, watched.size())) {
      proposal.watch(key, Objects.requireNonNull(watched.get(ByteBuffer.wrap(key))));
    }
    calls.forEach(call -> proposal.add(call.words(), resp3));
    access.proposals(group).addAlone(proposal.encode(), calls.size(), receiver);
  }

  private static Reply reply(
      Outcome outcome, List<Queued> all, BiFunction<String, Request.Call, Reply> local) {
    if (!(outcome instanceof Outcome.Executed executed)) {
      return outcome.reply(0);
    }
    if (executed.replies().isAborted()) {
      return ReplyWriter::noArray;
    }
    return to -> {
      to.array(all.size());
      int next = 0;
      for (Queued each : all) {
        Reply reply =
            each.entry().data() == null
                ? local.apply(each.entry().name(), each.call())
                : outcome.reply(next++);
        reply.write(to);
      }
    };
  }
}
