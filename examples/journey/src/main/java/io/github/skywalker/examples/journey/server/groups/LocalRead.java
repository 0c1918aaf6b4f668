package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Database;
import java.io.IOException;

/**
 * A read-only command for the database of this node.
 *
 * @param isLinearizable whether only the time of the group may decide that a key has expired
 */
public record LocalRead(
    CommandSpec spec, Request.Call call, boolean resp3, boolean isLinearizable) {

  /** Appends the reply. Returns false if there is none, because the command must be proposed. */
  boolean runOn(Database database, Replies out) throws IOException {
    out.writtenTo(call.caller());
    return database.read(spec, call.database(), call.words(), resp3, isLinearizable, out);
  }
}
