package io.github.skywalker.examples.journey.server.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.Store;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The groups of this server. Thread: any.
 *
 * @param node hosts the groups 0, 1, 2, …
 * @param databases the state machines of these groups, in the same order
 * @param store assigns keys to the groups
 * @param availability tracks which nodes answer and which groups have a majority
 */
public record Groups(Node node, List<Database> databases, Store store, Availability availability) {

  public int count() {
    return databases.size();
  }

  public Database database(int group) {
    return databases.get(group);
  }

  /** Returns the ids of all groups. */
  public List<Integer> all() {
    return IntStream.range(0, count()).boxed().toList();
  }

  /** Whether keys are assigned to groups by their hash slots, which cluster mode requires. */
  public boolean hasSlots() {
    return store.distribution() == Distribution.SLOTS;
  }

  /** Whether the logs must stay readable for version 0.1.0. */
  public boolean usesFormat1() {
    return store.distribution() == Distribution.FORMAT_1;
  }

  /**
   * Replaces EVALSHA with EVAL if only another group has the script. Each group stores its own
   * scripts, but clients expect that a server knows every script that it has run.
   */
  public Request.Call withScript(int group, CommandSpec spec, Request.Call call)
      throws IOException {
    if (!spec.name().startsWith("evalsha") || database(group).script(call.keyword(1)) != null) {
      return call;
    }
    for (Database other : databases) {
      byte[] script = other.script(call.keyword(1));
      if (script != null) {
        return call.with(0, spec.name().replace("sha", "").getBytes(UTF_8)).with(1, script);
      }
    }
    return call;
  }
}
