package io.github.skywalker.paxos.admin.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.records.Schema;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Optional;

/** Makes the commands in a history readable. */
public final class CommandText {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

  // The first bytes of a command in CBOR: a map with one entry, whose key is a text.
  private static final int ONE_ENTRY = 0xA1;
  private static final int SHORT_TEXT = 0x60;
  private static final int LONG_TEXT = 0x78;

  private CommandText() {}

  /** Returns a time with its milliseconds, which {@code restore-key} takes. */
  public static String time(long millis) {
    return TIME.format(Instant.ofEpochMilli(millis));
  }

  /** Returns the JSON of a command; empty if it is incomplete, or of other types. */
  public static Optional<String> json(Schema schema, byte[] command) {
    try {
      return Optional.of(schema.command().toJson(command));
    } catch (IOException other) {
      return Optional.empty();
    }
  }

  /** Returns the name of a command's record from its first bytes; empty if it is no record. */
  public static String name(byte[] command) {
    if (command.length < 3 || (command[0] & 0xFF) != ONE_ENTRY) {
      return "";
    }
    int head = command[1] & 0xFF;
    int start = head == LONG_TEXT ? 3 : 2;
    int length = head == LONG_TEXT ? command[2] & 0xFF : head - SHORT_TEXT;
    return head < SHORT_TEXT || head > LONG_TEXT || start + length > command.length
        ? ""
        : new String(command, start, length, UTF_8);
  }
}
