package io.github.skywalker.examples.journey.legacy;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.wire.Request;
import org.jspecify.annotations.Nullable;

/** The commands that version 0.1.0 has, which are the only ones before an upgrade is finalized. */
public final class Format1Commands {

  /** The error for a command that format 1 does not have. */
  public static final String NOT_FINALIZED =
      "ERR only GET, SET without options and DEL work until the upgrade is finalized; when all"
          + " servers run this version, run \"journey shell finalize-upgrade\"";

  private Format1Commands() {}

  /** Returns the error for a command that format 1 cannot express; otherwise null. */
  public static @Nullable String refusal(CommandSpec spec, Request.Call call) {
    boolean isSet = spec.name().equals("set") && call.size() == 3;
    if (!isSet && !spec.name().equals("get") && !spec.name().equals("del")) {
      return NOT_FINALIZED;
    }
    for (byte[] key : spec.keys(call.words())) {
      if (key.length > DataLimits.KEY_BYTES) {
        return tooLong("key", key, DataLimits.KEY_BYTES);
      }
    }
    return isSet && call.words()[2].length > DataLimits.FORMAT_2.valueBytes()
        ? tooLong("value", call.words()[2], DataLimits.FORMAT_2.valueBytes())
        : null;
  }

  private static String tooLong(String name, byte[] word, int most) {
    return "ERR the " + name + " has " + word.length + " bytes; at most " + most + " are allowed";
  }

  public static byte[] encode(Request.Call call) {
    return switch (call.keyword(0)) {
      case "set" -> new Command.Set(call.words()[1], call.words()[2]).encode();
      case "del" -> new Command.Delete(call.from(1)).encode();
      default -> throw new IllegalArgumentException("Format 1 has no command " + call.keyword(0));
    };
  }
}
