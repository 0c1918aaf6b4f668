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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Answers the forms of CONFIG that change no replicated {@link Setting}. Thread: any. */
public final class ConfigCommands {

  private static final String MIXED =
      "it applies to all servers, so set it in another command than timeout and tcp-keepalive";

  private final Groups groups;
  private final Clients clients;
  private final Statistics statistics;
  private final int port;

  public ConfigCommands(Groups groups, Clients clients, Statistics statistics, int port) {
    this.statistics = statistics;
    this.groups = groups;
    this.clients = clients;
    this.port = port;
  }

  /** Returns whether a command is a CONFIG SET that names only replicated settings. */
  static boolean isReplicated(Request.Call call) {
    return call.size() >= 4
        && call.size() % 2 == 0
        && call.keyword(1).equals("set")
        && firstLocal(call) == call.size();
  }

  /** Returns the index of the first name that is not replicated, or the number of words. */
  private static int firstLocal(Request.Call call) {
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
      case "set" -> set(call);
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

  /** Changes all of the settings of this server that a command names, or none. */
  private Reply set(Request.Call call) {
    if (call.size() < 4) {
      return Reply.error(ErrorMessages.wrongArity("config|set"));
    } else if (call.size() % 2 == 1) {
      return Reply.error(ErrorMessages.SYNTAX);
    }
    for (int i = 2; i < call.size(); i += 2) {
      if (Setting.find(call.keyword(i)) == null && IdleSetting.find(call.keyword(i)) == null) {
        return Reply.error(refusalOfName(call, i));
      }
    }
    Map<IdleSetting, Integer> values = new EnumMap<>(IdleSetting.class);
    for (int i = 2; i < call.size(); i += 2) {
      IdleSetting setting = IdleSetting.find(call.keyword(i));
      if (setting == null) {
        return failure(call.text(i), MIXED);
      }
      try {
        if (values.put(setting, IdleSetting.parse(call.text(i + 1))) != null) {
          return failure(call.text(i), "duplicate parameter");
        }
      } catch (IllegalArgumentException invalid) {
        return failure(setting.label, String.valueOf(invalid.getMessage()));
      }
    }
    clients.changeIdleTimes(values);
    return Reply.OK;
  }

  private static Reply failure(String name, String reason) {
    return Reply.error(ConfigCommand.failure(name, reason));
  }

  private String refusalOfName(Request.Call call, int index) {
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
    settings.put("maxclients", clients.options().maxClients());
    settings.put("maxmemory-clients", clients.options().maxMemory());
    settings.put("port", port);
    settings.put("proto-max-bulk-len", DataLimits.VALUE_BYTES);
    settings.put("save", "");
    for (IdleSetting setting : IdleSetting.values()) {
      settings.put(setting.label, clients.idleTimes().get(setting));
    }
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
      found.forEach((name, value) -> {
        to.bulk(name);
        to.bulk(value.toString());
      });
    };
  }
}
