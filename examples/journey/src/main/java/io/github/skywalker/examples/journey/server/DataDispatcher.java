package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.groups.BlockedCommand;
import io.github.skywalker.examples.journey.server.groups.FanOut;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends the data commands of one connection to their groups. Thread: the event loop of the
 * connection.
 */
final class DataDispatcher {

  /** The longest expected reply of a read that is proposed together with earlier writes. */
  private static final int PROPOSED_READ_BYTES = 32 << 10;

  private final Services services;
  private final Groups groups;
  private final GroupAccess access;
  private final ClientState client;
  private final Pipeline pipeline;
  private final ScriptFinder scripts;

  DataDispatcher(
      Services services,
      GroupAccess access,
      ClientState client,
      Pipeline pipeline,
      ScriptFinder scripts) {
    this.scripts = scripts;
    this.services = services;
    this.groups = services.groups;
    this.access = access;
    this.client = client;
    this.pipeline = pipeline;
  }

  /** Begins a command; returns false if it must wait for earlier ones. */
  boolean start(CommandSpec spec, Request.Call sent) {
    Request.Call call = sent.in(client.database());
    if (groups.isLoading()) {
      return refuse(Store.LOADING);
    }
    String refusal = groups.refusal(spec);
    if (refusal != null) {
      return refuse(refusal);
    }
    List<byte[]> keys = spec.keys(call.words());
    if (keys.isEmpty()) {
      if (FanOut.concernsAllGroups(spec)) {
        return pipeline.runAlone(
            () -> fanOut(spec, call).broadcast(services.router.listedGroups()));
      }
      // Commands without keys run in group 0. They wait for earlier writes to other groups, so that
      // the receiver of a PUBLISH sees the writes that were sent before the message.
      return !pipeline.writesOutsideGroup0() && startIn(0, spec, call);
    }
    if (!services.router.areTogether(keys)) {
      return services.router.splits(spec)
          ? pipeline.runAlone(() -> fanOut(spec, call).split())
          : refuse(services.router.crossSlot());
    }
    int group = groups.groupOf(keys.get(0));
    String moved =
        spec.isReadOnly() && client.isReadOnly() ? null : services.router.redirection(keys.get(0));
    return moved == null ? startIn(group, spec, call) : refuse(moved);
  }

  private boolean refuse(String error) {
    pipeline.refuse(error);
    return true;
  }

  private FanOut fanOut(CommandSpec spec, Request.Call call) {
    if (!spec.isReadOnly()) {
      pipeline.written().set(0, groups.count());
      services.writes.increment();
    }
    return new FanOut(access, spec, call, client.usesResp3(), client.isReadOnly());
  }

  private boolean startIn(int group, CommandSpec spec, Request.Call sent) {
    Blocking blocking = Blocking.of(spec, sent.words());
    if (blocking != null) {
      return pipeline.runAlone(() -> block(group, blocking, sent));
    }
    Request.Call call = scripts.complete(group, spec, sent);
    if (call == null) {
      return false;
    }
    // Scripts can run long, so even those that only read stay off the event loop.
    if (!spec.isReadOnly() || spec.name().startsWith("eval")) {
      return propose(group, call, 0, this::countWrite);
    }
    if (pipeline.writeBytes(group) == 0) {
      pipeline.read(
          group, access.prepare(group, spec, call, client.usesResp3(), client.isReadOnly()));
      return true;
    }
    return proposeRead(group, spec, call);
  }

  /**
   * Proposes a read behind undecided writes, so that a pipeline which alternates between both needs
   * few round trips. The reply of a proposed read is kept in memory, so this method returns false
   * for a read with a long reply or with data that is not cached, which then waits.
   */
  private boolean proposeRead(int group, CommandSpec spec, Request.Call call) {
    LocalRead estimate = access.prepare(group, spec, call.by(null), client.usesResp3(), true);
    EncodedReply present = estimate.source().readNow(estimate);
    if (present == null) {
      return false;
    }
    int expected = present.length() + pipeline.writeBytes(group);
    return expected <= PROPOSED_READ_BYTES
        && propose(group, call, expected, outcome -> outcome.reply(0));
  }

  private Reply countWrite(Outcome outcome) {
    if (outcome instanceof Outcome.Executed) {
      services.writes.increment();
    }
    return outcome.reply(0);
  }

  private boolean propose(
      int group, Request.Call call, int expectedBytes, Function<Outcome, Reply> toReply) {
    if (!pipeline.admitsWrite(group, call.bytes())) {
      return false;
    }
    access
        .proposals(group)
        .add(
            client.globalId(),
            call,
            client.usesResp3(),
            pipeline.write(group, call.bytes(), expectedBytes, toReply));
    return true;
  }

  private CompletableFuture<Reply> block(int group, Blocking blocking, Request.Call call) {
    BlockedCommand command =
        new BlockedCommand(
            access, services.blocked, services.registry, blocking, call, client.usesResp3());
    pipeline.written().set(group);
    services.writes.increment();
    pipeline.blocksUntil(command::expire);
    pipeline.attemptsWith(command);
    return command.start();
  }
}
