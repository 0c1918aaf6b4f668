package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Decimals;

/** Converts the reply of a command to a value of Lua, by the rules of Redis. */
final class ReplyReader {
  private final Run run;
  private final ByteChunks reply;
  private int at;

  /** Prepares to read a reply, whose memory is freed as the reading proceeds. */
  ReplyReader(Run run, ByteChunks reply) {
    this.run = run;
    this.reply = reply;
  }

  Object next() {
    char type = (char) reply.get(at++);
    int end = at;
    while (reply.get(end) != '\r') {
      end++;
    }
    String line = take(end - at);
    run.step(4);
    return switch (type) {
      case '+' -> Table.of(run, "ok", line);
      case '-' -> Table.of(run, "err", run.string(line));
      case ':' -> (double) Long.parseLong(line);
      case ',' -> Table.of(run, "double", Decimals.parse(line));
      case '_' -> NIL;
      default -> line.equals("-1") ? (Object) false : content(type, Integer.parseInt(line));
    };
  }

  /** Returns the next bytes, and skips the line end after them. */
  private String take(int length) {
    byte[] bytes = reply.read(at, at + length);
    at += length + 2;
    reply.freeBefore(at);
    return Bytes.text(bytes);
  }

  private Object content(char type, int size) {
    if (type == '$') {
      run.allocateString(size);
      return take(size);
    } else if (type == '=') {
      run.allocateString(size);
      String text = take(size);
      Table parts = Table.of(run, "string", text.substring("txt:".length()));
      parts.set(run, "format", text.substring(0, "txt".length()));
      return Table.of(run, "verbatim_string", parts);
    }
    Table table = run.newTable();
    for (int i = 1; i <= size; i++) {
      switch (type) {
        case '%' -> table.set(run, next(), next());
        case '~' -> table.set(run, next(), true);
        default -> table.setAt(run, i, next());
      }
    }
    return type == '*' ? table : Table.of(run, type == '%' ? "map" : "set", table);
  }
}
