package io.github.skywalker.paxos.tool;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Reads a time with its zone, or a distance from now such as {@code 15m}. */
final class PastTime implements CommandLine.ITypeConverter<Instant> {
  static final String FORMS = "such as 2030-12-31T23:59:00.500Z, or 15m for 15 minutes ago";

  private static final Pattern DISTANCE = Pattern.compile("([0-9]{1,6})([smhd])");

  /** Returns a time by the clock of this computer. */
  static Instant ago(Duration distance) {
    return Instant.now().minus(distance);
  }

  @Override
  public Instant convert(String word) {
    Matcher distance = DISTANCE.matcher(word);
    try {
      Instant time =
          distance.matches()
              ? ago(Duration.parse((word.endsWith("d") ? "P" : "PT") + word))
              : Instant.parse(word);
      // The time of a group has milliseconds, and a later time must not select an earlier command.
      return Instant.ofEpochMilli(
          time.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS).toEpochMilli());
    } catch (DateTimeException | ArithmeticException invalid) {
      throw new CommandLine.TypeConversionException(
          "expected a time with its zone, "
              + FORMS
              + "; got \""
              + DataCommand.printable(word)
              + '"');
    }
  }
}
