package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.groups.FanOut;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.session.ClientCommands;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.session.CommandTable;
import io.github.skywalker.examples.journey.server.tracking.Tracker;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The watched keys of a connection, and its commands between MULTI and EXEC. EXEC proposes both
 * together, and the database executes all commands or none. Thread: the event loop of the
 * connection.
 */
final class Transaction {

  private static final Reply QUEUED = Reply.simple("QUEUED");

  /** The room for the steps of a proposal, without its format, its connection and its marks. */
  private static final int MAX_BYTES = Limits.PROPOSAL_BYTES - 16;

  /** The bytes that a watched key needs in a proposal besides its name. */
  private static final int WATCH_BYTES = 11;

  private static final String TOO_LONG =
      "ERR a transaction with its watched keys may have at most "
          + MAX_BYTES
          + " bytes and "
          + Limits.REQUEST_WORDS
          + " words";

  /** A command that needs no database, with the number of other commands before it. */
  private record Local(int position, String name, Request.Call call) {}

  private final Services services;
  private final GroupAccess access;
  private final Pipeline pipeline;
  private final ScriptFinder scripts;
  private final ClientState client;

  /** The watched keys and the commands for the database, encoded. */
  private Proposal steps = new Proposal();

  private List<Local> locals = new ArrayList<>();

  /** The first key, and then another one that is not together with it, if there is any. */
  private final List<byte[]> keys = new ArrayList<>();

  /** The memory of the local commands. */
  private int localBytes;

  private int words;

  /** The database of the next queued command. */
  private int database;

  private boolean isWatching;
  private boolean isOpen;
  private boolean mayWrite;
  private boolean hasError;
  private boolean hasFailedWatch;

  Transaction(
      Services services,
      GroupAccess access,
      Pipeline pipeline,
      ScriptFinder scripts,
      ClientState client) {
    this.services = services;
    this.access = access;
    this.pipeline = pipeline;
    this.scripts = scripts;
    this.client = client;
  }

  /** Whether the client has sent MULTI. */
  boolean isOpen() {
    return isOpen;
  }

  /** The number of queued commands; -1 before MULTI. */
  int size() {
    return isOpen ? steps.count() + locals.size() : -1;
  }

  boolean mayWrite() {
    return mayWrite;
  }

  int heldBytes() {
    return steps.size() + localBytes;
  }

  Reply multi() {
    if (isOpen) {
      return Reply.error("ERR MULTI calls can not be nested");
    }
    isOpen = true;
    database = client.database();
    return Reply.OK;
  }

  Reply discard() {
    return isOpen ? clear() : Reply.error("ERR DISCARD without MULTI");
  }

  /** Forgets the commands and the watched keys. */
  Reply clear() {
    steps = new Proposal();
    locals = new ArrayList<>();
    keys.clear();
    localBytes = 0;
    words = 0;
    isWatching = false;
    isOpen = false;
    mayWrite = false;
    hasError = false;
    hasFailedWatch = false;
    return Reply.OK;
  }

  /** Notes that a command was refused. An open transaction can then only be discarded. */
  void commandRefused() {
    hasError = isOpen;
  }

  /** Returns the reason why a command cannot be added; otherwise null. */
  private @Nullable String refusal(Request.Call call, int bytes, List<byte[]> ownKeys) {
    if (services.groups.isLoading()) {
      return Store.LOADING;
    }
    if (heldBytes() + bytes > MAX_BYTES || words + call.size() > Limits.REQUEST_WORDS) {
      return TOO_LONG;
    }
    if (!services.router.areTogether(ownKeys)) {
      return services.router.crossSlot();
    }
    return ownKeys.isEmpty() ? null : services.router.redirection(ownKeys.get(0));
  }

  private int groupOf(List<byte[]> together) {
    return together.isEmpty() ? 0 : services.groups.groupOf(together.get(0));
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
    String refusal =
        refusal(
            call,
            Proposal.sizeOf(call.words()) + WATCH_BYTES * call.size() + 2 * Proposal.DATABASE_BYTES,
            call.from(1));
    if (refusal != null) {
      return CompletableFuture.completedFuture(Reply.error(refusal));
    }
    int selected = client.database();
    Function<Proposal, Reply> onWatched =
        watches -> {
          steps.addAll(watches);
          added(call, call.from(1));
          isWatching = true;
          hasFailedWatch = hadFailed;
          return Reply.OK;
        };
    return access.watch(selected, call.from(1), onWatched);
  }

  private void added(Request.Call call, List<byte[]> ownKeys) {
    words += call.size();
    if (!ownKeys.isEmpty() && keys.size() < 2) {
      keys.add(ownKeys.get(0));
      if (keys.size() == 2 && services.router.areTogether(keys)) {
        keys.remove(1);
      }
    }
  }

  /** Adds a command to the open transaction; returns false if it must be passed again later. */
  boolean queue(CommandTable.Entry entry, Request.Call sent) {
    CommandSpec spec = entry.data();
    List<byte[]> ownKeys = spec == null ? List.of() : spec.keys(sent.words());
    Request.Call call =
        spec == null
            ? sent
            : scripts.complete(groupOf(ownKeys.isEmpty() ? keys : ownKeys), spec, sent);
    if (call == null) {
      return false;
    }
    int bytes =
        spec == null
            ? call.bytes() + 3 * Limits.ARRAY_OVERHEAD
            : Proposal.sizeOf(call.words()) + steps.sizeOfIn(database);
    String refusal;
    if (entry.flags().contains("no_multi")
        || Tracker.isChangedBy(entry.name(), call)
        || ClientCommands.mustRunAlone(entry.name(), call)) {
      refusal = "ERR Command not allowed inside a transaction";
    } else if (spec != null && FanOut.concernsAllGroups(spec) && services.groups.isDivided()) {
      refusal =
          "CROSSSLOT '" + entry.name() + "' concerns all slots; send it outside the transaction";
    } else if (spec != null && services.groups.refusal(spec) != null) {
      refusal = services.groups.refusal(spec);
    } else {
      refusal = refusal(call, bytes, ownKeys);
    }
    if (refusal != null) {
      commandRefused();
      pipeline.refuse(refusal);
      return true;
    }
    if (spec == null) {
      locals.add(new Local(steps.count(), entry.name(), call));
      localBytes += bytes;
      if (entry.name().equals("select")
          && services.connectionCommands.refusalOfSelect(call) == null) {
        database = (int) call.integer(1).orElseThrow();
      }
    } else {
      steps.in(database).add(call.words(), client.usesResp3());
      mayWrite |= spec.mayWrite();
    }
    added(call, ownKeys);
    pipeline.answer(QUEUED, 0);
    return true;
  }

  /**
   * Begins EXEC; returns false if it must wait for earlier commands.
   *
   * @param local executes a queued command that needs no database; takes the name and the call
   */
  boolean exec(BiFunction<String, Request.Call, Reply> local) {
    if (!isOpen) {
      pipeline.refuse("ERR EXEC without MULTI");
      return true;
    }
    if (hasError) {
      pipeline.refuse("EXECABORT Transaction discarded because of previous errors.");
    } else if (!services.router.areTogether(keys)) {
      pipeline.refuse(services.router.crossSlot());
    } else if (services.groups.isLoading()) {
      pipeline.refuse(Store.LOADING);
    } else if (hasFailedWatch) {
      pipeline.answer(ReplyWriter::noArray, 0);
    } else if (!pipeline.admitsWrite(groupOf(keys), heldBytes())) {
      return false;
    } else {
      propose(groupOf(keys), local);
    }
    clear();
    return true;
  }

  private void propose(int group, BiFunction<String, Request.Call, Reply> local) {
    List<Local> own = locals;
    int count = steps.count();
    Consumer<Outcome> receiver =
        pipeline.write(group, heldBytes(), 0, outcome -> reply(outcome, count, own, local));
    if (!own.isEmpty()) {
      pipeline.holdLater();
    }
    if (isWatching) {
      access.proposals(group).addWatching(client.globalId(), steps, receiver);
    } else {
      access.proposals(group).addAll(client.globalId(), steps, receiver);
    }
  }

  private Reply reply(
      Outcome outcome,
      int count,
      List<Local> locals,
      BiFunction<String, Request.Call, Reply> local) {
    if (!(outcome instanceof Outcome.Executed executed)) {
      return outcome.reply(0);
    }
    if (executed.replies().isAborted()) {
      return ReplyWriter::noArray;
    }
    services.writes.add(count);
    if (count > 0 && executed.replies().isDiscarded(executed.first())) {
      return Reply.error(
          "EXECABORT Transaction discarded because of: "
              + executed.replies().causeOfDiscard(executed.first()));
    }
    return to -> {
      to.array(count + locals.size());
      IntStream.range(0, count)
          .mapToObj(executed::reply)
          .filter(EncodedReply::isError)
          .forEach(error -> services.statistics.error(error.header()));
      int next = 0;
      for (Local each : locals) {
        executed.replies(next, each.position()).write(to);
        next = each.position();
        local.apply(each.name(), each.call()).write(to);
      }
      executed.replies(next, count).write(to);
    };
  }
}
