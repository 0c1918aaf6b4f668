package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Database;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A read-only command, with the source that answers it outside the log.
 *
 * @param needsBarrier whether the source must wait for a barrier. Only the time of the group may
 *     then decide that a key has expired.
 * @param scope the reads of one key have the same number, or a negative one
 */
public record LocalRead(
    CommandSpec spec,
    Request.Call call,
    boolean resp3,
    boolean needsBarrier,
    ReadSource source,
    int scope) {

  /** Appends the reply. Returns false if there is none, because the command must be proposed. */
  public boolean runOn(Database database, @Nullable CommandClient caller, Replies out)
      throws IOException {
    out.writtenTo(caller == null ? CommandClient.NONE : caller);
    return database.read(spec, call.database(), call.words(), resp3, needsBarrier, out);
  }
}
