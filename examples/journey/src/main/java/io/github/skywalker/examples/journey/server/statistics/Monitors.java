package io.github.skywalker.examples.journey.server.statistics;

import com.google.common.base.Strings;
import io.github.skywalker.examples.journey.server.pubsub.Subscriber;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.server.wire.Reply;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** The connections that have sent MONITOR. Thread: any. */
public final class Monitors {
  /** A line shows this many bytes of a command. Their escapes can be four times as long. */
  private static final int SHOWN_BYTES = 64 << 10;

  /** The memory of a waiting line besides its text. */
  private static final int LINE_BYTES = 96;

  private static final String ESCAPED = "\\\"\n\r\t\007\b";
  private static final String ESCAPES = "\\\"nrtab";

  /** A connection, and the size of its lines that wait for its event loop. */
  private record Monitor(Executor loop, AtomicLong queuedBytes) {}

  private final Map<Subscriber.Output, Monitor> monitors = new ConcurrentHashMap<>();

  public boolean isEmpty() {
    return monitors.isEmpty();
  }

  public void add(Subscriber.Output output, Executor loop) {
    monitors.put(output, new Monitor(loop, new AtomicLong()));
  }

  public void remove(Subscriber.Output output) {
    monitors.remove(output);
  }

  /**
   * Sends a command to all monitors.
   *
   * @param source the address of the client, or "lua"
   */
  public void show(int database, String source, byte[][] words) {
    String line = line(database, source, Passwords.hide(words));
    long size = (long) LINE_BYTES + line.length();
    monitors.forEach((output, monitor) -> {
      if (monitor.queuedBytes().addAndGet(size) > Limits.MESSAGE_BYTES) {
        output.disconnect("the lines of MONITOR arrive faster than the server can send them");
        return;
      }
      monitor
          .loop()
          .execute(() -> {
            monitor.queuedBytes().addAndGet(-size);
            if (monitors.containsKey(output)) {
              output.push(Reply.simple(line));
            }
          });
    });
  }

  private static String line(int database, String source, byte[][] words) {
    Instant now = Instant.now();
    StringBuilder line = new StringBuilder();
    line.append(now.getEpochSecond())
        .append('.')
        .append(Strings.padStart("" + now.getNano() / 1000, 6, '0'));
    line.append(" [").append(database).append(' ').append(source).append(']');
    int room = SHOWN_BYTES;
    for (byte[] word : words) {
      line.append(" \"");
      for (int i = 0; i < Math.min(word.length, room); i++) {
        escape(word[i], line);
      }
      if (word.length > room) {
        return line.append("... (truncated)\"").toString();
      }
      line.append('"');
      room -= word.length + 1;
    }
    return line.toString();
  }

  private static void escape(byte value, StringBuilder to) {
    int special = ESCAPED.indexOf(value);
    if (special >= 0) {
      to.append('\\').append(ESCAPES.charAt(special));
    } else if (value >= ' ' && value <= '~') {
      to.append((char) value);
    } else {
      HexFormat.of().toHexDigits(to.append("\\x"), value);
    }
  }
}
