package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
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
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  Request.@Nullable Call complete(int group, CommandSpec spec, Request.Call call) {
    if (!spec.name().startsWith("evalsha") || !access.groups().isDivided()) {
      return call;
    }
    int home = access.homeOf(group, call.words());
    if (access.knowsScript(home, call.keyword(1))) {
      return call;
    }
    if (searched != null && call.words() == searched.words()) {
      return found;
    }
    pipeline.runAlone(() ->
        search(call.keyword(1), home, 0)
            .thenApply(script -> {
              byte[] name = spec.name().replace("sha", "").getBytes(UTF_8);
              searched = call;
              found = script.map(text -> call.with(0, name).with(1, text)).orElse(call);
              return Reply.NONE;
            }));
    return null;
  }

  /** Searches the groups from {@code first} on. A group that cannot be read is skipped. */
  private CompletableFuture<Optional<byte[]>> search(String sha, int first, int done) {
    int count = access.groups().placement().groupCount();
    if (done >= count) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return access
        .script((first + done) % count, sha)
        .thenComposeAsync(
            script ->
                script.isPresent()
                    ? CompletableFuture.completedFuture(script)
                    : search(sha, first, done + 1),
            access.loop());
  }
}
