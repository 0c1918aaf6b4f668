package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Settings;
import java.util.LinkedHashMap;
import java.util.Map;

/** The command CONFIG SET, as a group executes it. The server answers the other forms of CONFIG. */
public final class ConfigCommand {

  private ConfigCommand() {}

  static void define(DataCommands table) {
    table.add("config", -2, ConfigCommand::set).flag("noscript").noKeys().format3();
  }

  /** Returns the error for a setting that cannot get a value. */
  public static String failure(String name, String reason) {
    return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason;
  }

  /** Changes all settings or none. */
  private static void set(Call call) {
    call.syntax(call.has(1, "set", 2) && call.size() % 2 == 0);
    Map<Setting, byte[]> values = new LinkedHashMap<>();
    for (int i = 2; i < call.size(); i += 2) {
      Setting setting = Setting.find(call.option(i));
      call.syntax(setting != null);
      call.require(
          values.put(setting, call.words[i + 1]) == null,
          failure(call.shown(i), "duplicate parameter"));
    }
    Settings settings = call.keys.settings();
    for (Map.Entry<Setting, byte[]> value : values.entrySet()) {
      try {
        settings = settings.with(value.getKey(), Bytes.text(value.getValue()));
      } catch (IllegalArgumentException invalid) {
        throw new CommandException(
            failure(value.getKey().label(), String.valueOf(invalid.getMessage())));
      }
    }
    call.keys.configure(settings);
    call.out.ok();
  }
}
