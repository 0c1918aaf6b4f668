package io.github.skywalker.examples.journey.server.wire;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to a command. It is written on the event loop when it is about to be sent. */
@FunctionalInterface
public interface Reply {

  Reply OK = to -> to.simple("OK");

  /** Sends no bytes. */
  Reply NONE = to -> {};

  /** Writes the answer, and throws no exception. */
  void write(ReplyWriter to);

  static Reply simple(String text) {
    return to -> to.simple(text);
  }

  static Reply number(long value) {
    return to -> to.number(value);
  }

  static Reply bulk(byte @Nullable [] value) {
    return value == null ? ReplyWriter::nothing : to -> to.bulk(value);
  }

  static Reply lines(List<String> lines) {
    return to -> {
      to.array(lines.size());
      lines.forEach(to::bulk);
    };
  }

  static Reply array(List<? extends Reply> elements) {
    return to -> {
      to.array(elements.size());
      elements.forEach(element -> element.write(to));
    };
  }

  /** The answer to the subcommand HELP. */
  static Reply help(String command, String... subcommands) {
    return to -> {
      to.array(subcommands.length + 1);
      to.simple(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
      Arrays.stream(subcommands).forEach(to::simple);
    };
  }

  /** An error: a prefix in capitals, such as ERR, and then the message. */
  static Reply error(String text) {
    return new Failure(text);
  }

  /** The result of {@link #error}. */
  record Failure(String text) implements Reply {
    @Override
    public void write(ReplyWriter to) {
      to.error(text);
    }
  }
}
