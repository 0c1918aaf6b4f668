package io.github.skywalker.examples.journey.commands;

import java.util.List;

/**
 * The commands PUBLISH, SPUBLISH, PING, ECHO and TIME, in the form that a group executes, so that
 * scripts can call them.
 */
final class MessageCommands {

  private MessageCommands() {}

  static void definePublishing(DataCommands table) {
    table.add("publish", 3, call -> publish(call, false)).flag("pubsub").noKeys();
    table.add("spublish", 3, call -> publish(call, true)).flag("pubsub").channel();
  }

  static void defineEchoes(DataCommands table) {
    table.add("ping", -1, MessageCommands::ping).local().noKeys();
    table.add("echo", 2, call -> call.out.bulk(call.words[1])).local().noKeys();
    table.add("time", 1, MessageCommands::time).local().noKeys();
  }

  private static void publish(Call call, boolean sharded) {
    int receivers =
        call.keys.listener().published(call.words[1], call.words[2], sharded, call.keys.now());
    // The number differs between the replicas, so a script must not see it.
    call.out.localInteger(call.isInScript ? 0 : receivers);
  }

  private static void ping(Call call) {
    call.arity(call.size() <= 2);
    if (call.size() == 1) {
      call.out.simple("PONG");
    } else {
      call.out.bulk(call.words[1]);
    }
  }

  private static void time(Call call) {
    long now = call.keys.now();
    call.out.bulks(List.of(Numbers.bytes(now / 1000), Numbers.bytes(now % 1000 * 1000)));
  }
}
