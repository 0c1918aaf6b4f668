package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import java.util.List;

/** Converts the result of a script to a reply, by the rules of Redis. */
final class ReplyConversion {

  private final Run run;
  private final boolean resp3;
  private final ByteChunks reply = new ByteChunks();

  private ReplyConversion(Run run, boolean resp3) {
    this.run = run;
    this.resp3 = resp3;
  }

  /** Converts the result of a script for a client. */
  static ByteChunks write(Run run, Object result, boolean resp3) {
    ReplyConversion conversion = new ReplyConversion(run, resp3);
    conversion.writeValue(result, 0);
    return conversion.reply;
  }

  private void writeValue(Object value, int depth) {
    if (depth > Run.MAX_DEPTH) {
      line("-ERR reached lua stack limit");
    } else if (value instanceof String text) {
      bulk('$', text);
    } else if (value instanceof Double number) {
      line(":" + Values.toLong(number));
    } else if (value instanceof Table table) {
      writeTable(table, depth + 1);
    } else if (value instanceof Boolean flag && run.resp3 && resp3) {
      line(flag ? "#t" : "#f");
    } else if (value instanceof Boolean flag && (flag || run.resp3)) {
      line(flag ? ":1" : ":0");
    } else {
      line(resp3 ? "_" : "$-1");
    }
  }

  private void writeTable(Table table, int depth) {
    if (table.get("err") instanceof String text) {
      line("-" + text);
    } else if (table.get("ok") instanceof String text) {
      line("+" + text);
    } else if (table.get("double") instanceof Double number) {
      number(',', Values.format(run, number, 17));
    } else if (table.get("big_number") instanceof String digits) {
      number('(', digits);
    } else if (table.get("verbatim_string") instanceof Table parts
        && parts.get("format") instanceof String format
        && parts.get("string") instanceof String text) {
      bulk(
          resp3 ? '=' : '$',
          resp3 ? run.string(format + "   ").substring(0, 3) + ":" + text : text);
    } else if (table.get("map") instanceof Table map) {
      List<Object> keys = map.keys(run);
      line(resp3 ? "%" + keys.size() : "*" + 2 * keys.size());
      for (Object key : keys) {
        writeValue(key, depth);
        writeValue(map.get(key), depth);
      }
    } else if (table.get("set") instanceof Table set) {
      List<Object> keys = set.keys(run);
      line((resp3 ? "~" : "*") + keys.size());
      keys.forEach(key -> writeValue(key, depth));
    } else {
      writeArray(table, depth);
    }
  }

  private void writeArray(Table table, int depth) {
    int length = 0;
    while (table.at(length + 1) != NIL) {
      length++;
    }
    run.step(10L + length);
    line("*" + length);
    for (int i = 1; i <= length; i++) {
      writeValue(table.at(i), depth);
    }
  }

  private void number(char type, String text) {
    if (resp3) {
      line(type + text);
    } else {
      bulk('$', text);
    }
  }

  private void bulk(char type, String text) {
    line(type + Integer.toString(text.length()));
    append(text);
    line("");
  }

  private void line(String text) {
    append(text.replace('\r', ' ').replace('\n', ' ') + "\r\n");
  }

  private void append(String text) {
    run.step(1);
    run.allocate((run.isWeighted ? 1L : 2L) * text.length());
    reply.put(text);
  }
}
