package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Activity;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import java.util.List;

/**
 * Executes commands and records facts about them, in the same way on every replica. The client gets
 * the facts after the execution, so its presence cannot affect a command. Not thread-safe.
 */
final class CommandMeter {

  /** The facts about one execution, which began in a database and has these keys. */
  private record Facts(int database, List<byte[]> keys, int hits, int misses, long nanos) {}

  /** The client of the running command. The commands of a script have the client of the script. */
  private CommandClient client = CommandClient.NONE;

  void run(Call call, boolean resp3) {
    if (call.isInScript) {
      report(call, measure(call, resp3));
      return;
    }
    client = call.out.caller();
    try {
      report(call, measure(call, resp3));
    } finally {
      client = CommandClient.NONE;
      call.keys.activity().end();
    }
  }

  private Facts measure(Call call, boolean resp3) {
    int database = call.keys.database();
    boolean isRead = call.command.isReadOnly();
    List<byte[]> keys = call.command.keys(call.words);
    List<byte[]> sources = call.command.readKeys(keys);
    int misses = isRead ? 0 : countMissing(call, sources);
    Activity activity = call.keys.activity();
    activity.begin(client);
    long start = System.nanoTime();
    call.runner.execute(call, resp3);
    long nanos = System.nanoTime() - start;
    if (!activity.hasFound() && !activity.hasMissed()) {
      return new Facts(database, keys, 0, 0, nanos);
    }
    // The usual reads need no second lookup, which could go to the disk.
    if (isRead && activity.hasMissed()) {
      misses = activity.hasFound() ? countMissing(call, sources) : sources.size();
    }
    return new Facts(
        database, keys, sources.size() - misses + call.hits, misses + call.misses, nanos);
  }

  private void report(Call call, Facts facts) {
    if (call.isInScript) {
      client.calledByScript(facts.database, call.words);
    }
    if (call.command.isReadOnly()) {
      client.read(facts.keys);
    }
    if (call.keys.needsLog()) {
      return; // The read is repeated as a proposal.
    }
    if (facts.hits + facts.misses > 0) {
      client.lookedUp(facts.hits, facts.misses);
    }
    boolean hasFailed = call.out.bytes().get(call.out.start(call.out.count() - 1)) == '-';
    client.executed(call.command.name(), call.words, facts.nanos, hasFailed);
  }

  private static int countMissing(Call call, List<byte[]> keys) {
    int missing = 0;
    for (int i = 0; i < keys.size(); i++) {
      missing += call.keys.exists(keys.get(i)) ? 0 : 1;
    }
    return missing;
  }
}
