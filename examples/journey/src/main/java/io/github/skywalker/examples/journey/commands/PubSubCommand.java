package io.github.skywalker.examples.journey.commands;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.SubscriberCounts;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** The command PUBSUB. */
public final class PubSubCommand {
  /** The memory of a collected channel besides its name. It counts for the limit of the reply. */
  private static final int CHANNEL_BYTES = 80;

  private static final List<String> HELP =
      List.of(
          "PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "CHANNELS [<pattern>]",
          "NUMPAT",
          "NUMSUB [<channel> ...]",
          "SHARDCHANNELS [<pattern>]",
          "SHARDNUMSUB [<channel> ...]");

  private final SubscriberCounts counts;
  private final byte[][] words;
  private final Replies out;
  private final ChannelMatcher matcher;
  private long collectedBytes;

  private PubSubCommand(SubscriberCounts counts, byte[][] words, Replies out, LongConsumer steps) {
    this.counts = counts;
    this.words = words;
    this.out = out;
    this.matcher = new ChannelMatcher(steps);
  }

  /** Answers with the subscribers of the cluster. */
  static void run(Call call) {
    new PubSubCommand(call.keys.subscribers(), call.words, call.out, call.keys::countWork).answer();
  }

  /**
   * Answers with the subscribers of one server. The reply is the same in both protocols.
   *
   * @throws CommandException with the error reply
   */
  public static Replies answer(SubscriberCounts counts, byte[][] words) {
    Replies out = new Replies();
    new PubSubCommand(counts, words, out, steps -> {}).answer();
    out.finish();
    return out;
  }

  private void answer() {
    switch (Ascii.toLowerCase(Call.shown(words[1]))) {
      case "channels" -> list(SubscriptionKind.CHANNEL);
      case "shardchannels" -> list(SubscriptionKind.SHARD);
      case "numsub" -> count(SubscriptionKind.CHANNEL);
      case "shardnumsub" -> count(SubscriptionKind.SHARD);
      case "numpat" -> {
        if (words.length != 2) {
          throw CommandException.arity("pubsub|numpat");
        }
        out.integer(counts.patternCount());
      }
      case "help" -> {
        out.arrayOf(HELP.size());
        HELP.forEach(out::simple);
      }
      default ->
          throw new CommandException(
              "ERR unknown subcommand '" + Call.shown(words[1]) + "'. Try PUBSUB HELP.");
    }
  }

  private void list(SubscriptionKind kind) {
    if (words.length > 3) {
      throw new CommandException(
          "ERR unknown subcommand or wrong number of arguments for '"
              + Call.shown(words[1])
              + "'. Try PUBSUB HELP.");
    }
    Set<Bytes> names = new TreeSet<>();
    counts.forEachName(
        kind,
        name -> {
          boolean matches = matcher.matches(words.length == 2 ? new byte[] {'*'} : words[2], name);
          if (matches && names.add(new Bytes(name))) {
            collectedBytes += CHANNEL_BYTES + name.length;
            out.checkLimit(collectedBytes);
          }
        });
    out.arrayOf(names.size());
    names.forEach(name -> out.bulk(name.array()));
  }

  private void count(SubscriptionKind kind) {
    DataLimits.checkCount(
        words.length - 2L, DataLimits.BATCH_ELEMENTS, "channels; send several commands");
    out.arrayOf(2 * (words.length - 2L));
    for (int i = 2; i < words.length; i++) {
      out.bulk(words[i]);
      out.integer(counts.subscribers(Topic.of(kind, words[i])));
    }
  }
}
