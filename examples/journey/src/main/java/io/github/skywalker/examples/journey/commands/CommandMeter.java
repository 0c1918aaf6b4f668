package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Activity;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import java.util.List;

/** Executes the command of a client of this server, and reports the execution to that client. */
final class CommandMeter {
  private CommandMeter() {}

  static void execute(Call call, boolean resp3, CommandClient caller) {
    if (!caller.isMetered()) {
      attribute(call, resp3, caller);
      if (call.command.isReadOnly()) {
        caller.read(call.command.keys(call.words));
      }
      return;
    }
    if (call.isInScript) {
      caller.calledByScript(call.keys.database(), call.words);
    }
    boolean isRead = call.command.isReadOnly();
    List<byte[]> keys = call.command.keys(call.words);
    List<byte[]> sources = call.command.readKeys(keys);
    int misses = isRead ? 0 : countMissing(call, sources);
    Activity activity = call.keys.activity();
    long start = System.nanoTime();
    attribute(call, resp3, caller);
    long nanos = System.nanoTime() - start;
    if (isRead) {
      // The usual reads need no second lookup, which could go to the disk.
      if (activity.hasMissed()) {
        misses = activity.hasFound() ? countMissing(call, sources) : sources.size();
      }
      caller.read(keys);
    }
    if (call.keys.needsLog()) {
      return; // The read is repeated as a proposal.
    }
    if (!sources.isEmpty() && (activity.hasFound() || activity.hasMissed())) {
      caller.lookedUp(sources.size() - misses, misses);
    }
    boolean hasFailed = call.out.bytes().get(call.out.start(call.out.count() - 1)) == '-';
    caller.executed(call.command.name(), call.words, nanos, hasFailed);
  }

  /** Executes a command, so that its changes count as those of the caller. */
  private static void attribute(Call call, boolean resp3, CommandClient caller) {
    call.keys.activity().begin(caller);
    try {
      call.runner.execute(call, resp3);
    } finally {
      if (!call.isInScript) {
        call.keys.activity().end();
      }
    }
  }

  private static int countMissing(Call call, List<byte[]> keys) {
    int missing = 0;
    for (int i = 0; i < keys.size(); i++) {
      missing += call.keys.exists(keys.get(i)) ? 0 : 1;
    }
    return missing;
  }
}
