package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.SubscriberTable;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import java.util.List;
import java.util.Map;

/**
 * The commands PUBLISH, SPUBLISH, PUBSUB, PING, ECHO and TIME, in the form that a group executes,
 * so that scripts can call them.
 */
final class MessageCommands {

  private MessageCommands() {}

  static void definePublishing(DataCommands table) {
    table.add("publish", 3, call -> publish(call, false)).flag("pubsub").noKeys();
    table.add("spublish", 3, call -> publish(call, true)).flag("pubsub").channel();
    table.add("pubsub", -2, PubSubCommand::run).local().noKeys().since(MachineVersion.V1);
  }

  static void defineEchoes(DataCommands table) {
    table.add("ping", -1, MessageCommands::ping).local().noKeys();
    table.add("echo", 2, call -> call.out.bulk(call.words[1])).local().noKeys();
    table.add("time", 1, MessageCommands::time).local().noKeys();
  }

  private static void publish(Call call, boolean sharded) {
    Keyspace keys = call.keys;
    if (keys.machineVersion() == MachineVersion.V0 && !keys.subscribers().hasSessions()) {
      int local = keys.listener().published(call.words[1], call.words[2], sharded, keys.now());
      // The number differs between the replicas, so a script must not see it.
      call.out.localInteger(call.isInScript ? 0 : local);
      return;
    }
    long receivers = receivers(keys, call.words[1], sharded);
    keys.publish(call.words[1], call.words[2], sharded);
    call.out.integer(receivers);
  }

  private static long receivers(Keyspace keys, byte[] channel, boolean sharded) {
    SubscriberTable table = keys.subscribers();
    if (!table.hasSessions()) {
      return 0;
    } else if (sharded) {
      return table.subscribers(Topic.of(SubscriptionKind.SHARD, channel));
    }
    long receivers = table.subscribers(Topic.of(SubscriptionKind.CHANNEL, channel));
    ChannelMatcher matcher = new ChannelMatcher(keys::countWork);
    for (Map.Entry<Bytes, Long> pattern : table.patterns().entrySet()) {
      receivers += matcher.matches(pattern.getKey().array(), channel) ? pattern.getValue() : 0;
    }
    return receivers;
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
