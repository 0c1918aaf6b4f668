package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The library {@code redis}, with which a script executes commands. */
final class RedisLibrary {

  private static final Logger log = LoggerFactory.getLogger(RedisLibrary.class);
  private static final int COMMAND_STEPS = 50;
  private static final int LOGGED_BYTES = 1000;

  private RedisLibrary() {}

  static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.define("call", RedisLibrary::call);
    table.define("pcall", RedisLibrary::execute);
    table.define("status_reply", in -> Table.of(in.run(), "ok", in.text(0)));
    table.define("error_reply", RedisLibrary::errorReply);
    table.define("sha1hex", RedisLibrary::sha);
    table.define("setresp", RedisLibrary::setProtocol);
    table.define("log", RedisLibrary::log);
    table.define("replicate_commands", in -> true);
    table.constant("LOG_DEBUG", 0.0);
    table.constant("LOG_VERBOSE", 1.0);
    table.constant("LOG_NOTICE", 2.0);
    table.constant("LOG_WARNING", 3.0);
    table.constant("REDIS_VERSION", isV0 ? "7.0.0" : "7.0.15");
    table.constant("REDIS_VERSION_NUM", (double) (isV0 ? 0x070000 : 0x07000f));
    if (!isV0) {
      // All writes are replicated. A client of a single Redis sees them in each mode too.
      table.define("set_repl", in -> Values.NONE);
      table.constant("REPL_NONE", 0.0);
      table.constant("REPL_AOF", 1.0);
      table.constant("REPL_SLAVE", 2.0);
      table.constant("REPL_REPLICA", 2.0);
      table.constant("REPL_ALL", 3.0);
      table.define("acl_check_cmd", in -> true);
      table.define("breakpoint", in -> false);
      table.define("debug", in -> Values.NONE);
    }
    return table;
  }

  private static Object call(Arguments in) {
    Object reply = execute(in);
    if (reply instanceof Table table && table.get("err") != NIL) {
      throw new ScriptError(reply, false);
    }
    return reply;
  }

  private static Object execute(Arguments in) {
    Run run = in.run();
    if (in.size() == 0) {
      return Table.of(
          run, "err", "ERR Please specify at least one argument for this redis lib call");
    }
    byte[][] words = new byte[in.size()][];
    for (int i = 0; i < words.length; i++) {
      Object word = in.get(i) instanceof Double number ? Values.format(run, number, 17) : in.get(i);
      if (!(word instanceof String text)) {
        return Table.of(
            run, "err", "ERR Lua redis lib command arguments must be strings or integers");
      }
      run.allocate(16L + text.length());
      run.weigh(Steps.ofWord(text.length()));
      words[i] = Bytes.of(text);
    }
    long before = run.host.work();
    long freeBytes = run.freeBytes();
    run.isInCommand = true;
    ByteChunks reply = run.host.execute(words, run.resp3, freeBytes);
    run.isInCommand = false;
    String limit = run.host.reachedLimit();
    if (limit != null) {
      throw new ScriptError(Table.of(run, "err", limit), true);
    }
    run.step(COMMAND_STEPS + 10L * words.length + run.host.work() - before);
    return new ReplyReader(run, reply).next();
  }

  private static Object errorReply(Arguments in) {
    String text = in.text(0).substring(in.text(0).startsWith("-") ? 1 : 0);
    return Table.of(in.run(), "err", in.run().string(text.contains(" ") ? text : "ERR " + text));
  }

  private static Object sha(Arguments in) {
    in.run().step(20L + in.text(0).length() / 4);
    return in.run().string(Script.sha(Bytes.of(in.text(0))));
  }

  private static Object setProtocol(Arguments in) {
    if (in.integer(0) != 2 && in.integer(0) != 3) {
      throw new ScriptError("RESP version must be 2 or 3.", false);
    }
    in.run().resp3 = in.integer(0) == 3;
    return Values.NONE;
  }

  private static Object log(Arguments in) {
    int level = in.integer(0);
    in.run().step(2000);
    StringBuilder message = new StringBuilder();
    for (int i = 1; i < in.size(); i++) {
      in.run().append(message, " " + Objects.toString(Values.text(in.run(), in.get(i)), ""));
    }
    String line =
        message.substring(0, Math.min(message.length(), LOGGED_BYTES)).replaceAll("[^ -~]", "?");
    (level >= 3 ? log.atWarn() : level == 2 ? log.atInfo() : log.atDebug()).log("Script:{}", line);
    return Values.NONE;
  }
}
