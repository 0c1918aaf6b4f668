package io.github.skywalker.examples.journey.commands;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The table of all subcommands, with arities as in {@link CommandSpec#arity}. Thread: any. */
public final class Subcommands {

  private static final Map<String, Map<String, Integer>> ARITIES =
      Map.ofEntries(
          entry(
              "client",
              "caching:3 getname:2 getredir:2 id:2 info:2 kill:-3 list:-2 no-evict:3 pause:-3"
                  + " reply:3 setinfo:4 setname:3 tracking:-3 trackinginfo:2 unblock:-3 unpause:2"),
          entry(
              "cluster",
              "countkeysinslot:3 getkeysinslot:4 info:2 keyslot:3 myid:2 nodes:2 replicas:3"
                  + " shards:2 slaves:3 slots:2"),
          entry("command", "count:2 docs:-2 getkeys:-4 info:-2 list:-2"),
          entry("config", "get:-3 resetstat:2 set:-4"),
          entry("latency", "histogram:-2 history:3 latest:2 reset:-2"),
          entry("memory", "usage:-3"),
          entry("object", "encoding:3 freq:3 idletime:3 refcount:3"),
          entry("pubsub", "channels:-2 numpat:2 numsub:-2 shardchannels:-2 shardnumsub:-2"),
          entry("script", "exists:-3 flush:-2 kill:2 load:3"),
          entry(
              "sentinel",
              "ckquorum:3 get-master-addr-by-name:3 master:3 masters:2 myid:2 replicas:3"
                  + " sentinels:3 slaves:3"),
          entry("slowlog", "get:-2 len:2 reset:2"),
          entry("xgroup", "create:-5 createconsumer:5 delconsumer:5 destroy:4 setid:-5"),
          entry("xinfo", "consumers:4 groups:3 stream:-3"));

  private Subcommands() {}

  private static Map.Entry<String, Map<String, Integer>> entry(String command, String arities) {
    Map<String, String> parts =
        Splitter.on(' ').withKeyValueSeparator(':').split(arities + " help:2");
    return Map.entry(command, ImmutableMap.copyOf(Maps.transformValues(parts, Integer::valueOf)));
  }

  /** Returns the name of a command, with that of its subcommand if that is known. */
  public static String fullName(String command, byte[][] words) {
    Map<String, Integer> known = ARITIES.get(command);
    if (known == null || words.length == 1) {
      return command;
    }
    String name = nameIn(words);
    return known.containsKey(name) ? command + "|" + name : command;
  }

  /**
   * Returns the error for a subcommand that is unknown or has a wrong number of words; otherwise
   * null.
   *
   * @param command the name of any command, in lower case
   */
  public static @Nullable String refusal(String command, byte[][] words) {
    Map<String, Integer> known = ARITIES.get(command);
    if (known == null || words.length == 1) {
      return null;
    }
    Integer arity = known.get(nameIn(words));
    if (arity == null) {
      return "ERR unknown subcommand '"
          + Call.shown(words[1])
          + "'. Try "
          + Ascii.toUpperCase(command)
          + " HELP.";
    }
    return (arity < 0 ? words.length >= -arity : words.length == arity)
        ? null
        : CommandException.arity(command + "|" + nameIn(words)).text();
  }

  /** Returns the subcommand of a call in lower case, or throws its {@link #refusal}. */
  static String of(Call call) {
    String refusal = refusal(call.command.name(), call.words);
    if (refusal != null) {
      throw new CommandException(refusal);
    }
    return nameIn(call.words);
  }

  private static String nameIn(byte[][] words) {
    return Ascii.toLowerCase(Call.shown(words[1]));
  }
}
