package io.github.skywalker.examples.journey.server.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.ConfigCommand;
import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Answers the forms of CONFIG that change no replicated {@link Setting}. Thread: any. */
public final class ConfigCommands {

  private final Groups groups;
  private final ClientOptions options;
  private final Statistics statistics;
  private final int port;

  public ConfigCommands(Groups groups, ClientOptions options, Statistics statistics, int port) {
    this.statistics = statistics;
    this.groups = groups;
    this.options = options;
    this.port = port;
  }

  /** Returns whether a command is a CONFIG SET that names only replicated settings. */
  static boolean isReplicated(Request.Call call) {
    return call.size() >= 4
        && call.size() % 2 == 0
        && call.keyword(1).equals("set")
        && firstFixed(call) == call.size();
  }

  /** Returns the index of the first name that CONFIG SET cannot change, or the number of words. */
  private static int firstFixed(Request.Call call) {
    int index = 2;
    while (index < call.size() && Setting.find(call.keyword(index)) != null) {
      index += 2;
    }
    return index;
  }

  public Reply answer(Request.Call call) {
    return switch (call.keyword(1)) {
      case "get" ->
          call.size() < 3 ? Reply.error(ErrorMessages.wrongArity("config|get")) : get(call);
      case "set" -> Reply.error(refusalOfSet(call));
      case "resetstat" ->
          call.size() == 2
              ? statistics.reset()
              : Reply.error(ErrorMessages.wrongArity("config|resetstat"));
      case "help" ->
          Reply.help(
              "CONFIG",
              "GET <pattern> [<pattern> ...]",
              "RESETSTAT",
              "SET <name> <value> [<name> <value> ...]");
      default -> Reply.error(ErrorMessages.unknownSubcommand("config", call.text(1)));
    };
  }

  private String refusalOfSet(Request.Call call) {
    if (call.size() < 4) {
      return ErrorMessages.wrongArity("config|set");
    } else if (call.size() % 2 == 1) {
      return ErrorMessages.SYNTAX;
    }
    int index = firstFixed(call);
    return settings().containsKey(call.keyword(index))
        ? ConfigCommand.failure(call.text(index), "can't set immutable config")
        : "ERR Unknown option or number of arguments for CONFIG SET - '" + call.text(index) + "'";
  }

  /** Returns the settings for CONFIG GET: those that clients ask for and that apply here. */
  private Map<String, Object> settings() {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("appendfsync", "always");
    settings.put("appendonly", "yes");
    settings.put("cluster-enabled", groups.reportsCluster() ? "yes" : "no");
    settings.put("cluster-require-full-coverage", "no");
    settings.put("databases", groups.isSharded() ? 1 : Keyspace.DATABASES);
    settings.put("maxclients", options.maxClients());
    settings.put("maxmemory-clients", options.maxMemory());
    settings.put("port", port);
    settings.put("proto-max-bulk-len", DataLimits.VALUE_BYTES);
    settings.put("save", "");
    settings.put("timeout", 0);
    for (Setting setting : Setting.values()) {
      settings.put(setting.label(), groups.settings().text(setting));
    }
    return settings;
  }

  private Reply get(Request.Call call) {
    List<byte[]> patterns =
        IntStream.range(2, call.size()).mapToObj(i -> call.keyword(i).getBytes(UTF_8)).toList();
    Map<String, Object> found = settings();
    found
        .keySet()
        .removeIf(
            name -> patterns.stream().noneMatch(each -> Glob.matches(each, name.getBytes(UTF_8))));
    return to -> {
      to.map(found.size());
      found.forEach(
          (name, value) -> {
            to.bulk(name);
            to.bulk(value.toString());
          });
    };
  }
}
