package io.github.skywalker.examples.journey.server.statistics;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** The last commands whose executions were slow on this server. Thread: any. */
public final class SlowLog {
  /** An entry keeps this much of the name of a client. */
  public static final int NAME_CHARS = 128;

  /** The limit for all entries, whatever their configured number. */
  private static final int MAX_BYTES = 4 << 20;

  private static final int ENTRY_BYTES = 200;

  private record Entry(
      long id, long seconds, long micros, Request.Call call, String address, String name)
      implements Reply {
    int bytes() {
      return ENTRY_BYTES + call.bytes() + name.length();
    }

    @Override
    public void write(ReplyWriter to) {
      to.array(6);
      to.number(id);
      to.number(seconds);
      to.number(micros);
      to.array(call.size());
      call.from(0).forEach(to::bulk);
      to.bulk(address);
      to.bulk(name);
    }
  }

  private final LongSupplier maxEntries;

  /** The newest entry is the first. Guarded by {@code this}. */
  private final Deque<Entry> entries = new ArrayDeque<>();

  private long nextId;
  private int bytes;

  /** Creates an empty log, with the setting slowlog-max-len. */
  public SlowLog(LongSupplier maxEntries) {
    this.maxEntries = maxEntries;
  }

  /**
   * Adds the result of {@link CommandReport#abridge}, with the address and the name of its client.
   */
  public synchronized void add(byte[][] words, long nanos, String address, String name) {
    Entry entry =
        new Entry(
            nextId++,
            Instant.now().getEpochSecond(),
            nanos / 1000,
            new Request.Call(Passwords.hide(words)),
            address,
            Ascii.truncate(name, NAME_CHARS, "..."));
    entries.addFirst(entry);
    bytes += entry.bytes();
    while (entries.size() > maxEntries.getAsLong() || bytes > MAX_BYTES) {
      bytes -= entries.removeLast().bytes();
    }
  }

  /** Answers the command SLOWLOG. */
  public synchronized Reply answer(Request.Call call) {
    Reply wrongArity = Reply.error(ErrorMessages.wrongArity("slowlog|" + call.keyword(1)));
    return switch (call.keyword(1)) {
      case "get" -> call.size() > 3 ? Reply.error(ErrorMessages.subcommandSyntax(call)) : get(call);
      case "len" -> call.size() == 2 ? Reply.number(entries.size()) : wrongArity;
      case "reset" -> call.size() == 2 ? reset() : wrongArity;
      case "help" -> Reply.help("SLOWLOG", "GET [<count>]", "LEN", "RESET");
      default -> Reply.error(ErrorMessages.unknownSubcommand("slowlog", call.text(1)));
    };
  }

  private Reply get(Request.Call call) {
    long count = call.size() == 2 ? 10 : call.integer(2).orElse(Long.MIN_VALUE);
    return count < -1
        ? Reply.error("ERR count should be greater than or equal to -1")
        : Reply.array(entries.stream().limit(count == -1 ? entries.size() : count).toList());
  }

  private Reply reset() {
    entries.clear();
    bytes = 0;
    return Reply.OK;
  }
}
