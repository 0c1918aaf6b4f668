package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotAccess;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Replaces EVALSHA with EVAL if only another group has the script. Each group stores its own
 * scripts, but clients expect that a server knows every script that it has run. Thread: the event
 * loop of the connection.
 */
final class ScriptFinder {
  private final GroupAccess access;
  private final Pipeline pipeline;

  /** The command of the last search, and its replacement. */
  private Request.@Nullable Call searched;

  private Request.@Nullable Call found;

  ScriptFinder(GroupAccess access, Pipeline pipeline) {
    this.access = access;
    this.pipeline = pipeline;
  }

  /** Returns the command to propose in a group; null if the caller must pass it again later. */
  Request.@Nullable Call complete(int group, CommandSpec spec, Request.Call call) {
    Groups groups = access.groups();
    SlotAccess slots = access.slots();
    if (!spec.name().startsWith("evalsha")
        || !groups.isDivided()
        || (slots == null
            ? groups.database(group).knowsScript(call.keyword(1))
            : slots.knowsScript(call.words(), call.keyword(1)))) {
      return call;
    }
    if (searched != null && call.words() == searched.words()) {
      return found;
    }
    pipeline.runAlone(
        () ->
            (slots == null
                    ? search(call.keyword(1), group, 0)
                    : slots.findScript(call.words(), call.keyword(1)))
                .thenApply(
                    script -> {
                      byte[] name = spec.name().replace("sha", "").getBytes(UTF_8);
                      searched = call;
                      found = script.map(text -> call.with(0, name).with(1, text)).orElse(call);
                      return Reply.NONE;
                    }));
    return null;
  }

  /** Searches the groups from {@code first} on. A group that cannot be read is skipped. */
  private CompletableFuture<Optional<byte[]>> search(String sha, int first, int done) {
    int count = access.groups().count();
    if (done == count) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return access
        .ask((first + done) % count, database -> Optional.ofNullable(database.script(sha)))
        .exceptionally(unreadable -> Optional.empty())
        .thenComposeAsync(
            script ->
                script.isPresent()
                    ? CompletableFuture.completedFuture(script)
                    : search(sha, first, done + 1),
            access.loop());
  }
}
