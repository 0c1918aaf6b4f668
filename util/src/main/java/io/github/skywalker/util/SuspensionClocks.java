package io.github.skywalker.util;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clocks of this computer that continue while it is suspended. They are used to detect
 * suspensions, for {@link Clock#wallMillis}, and to show a time to people. No other class of the
 * library reads the time of day or {@code /proc/uptime}.
 */
public final class SuspensionClocks implements SuspensionDetector.Clocks {

  private static final Logger log = LoggerFactory.getLogger(SuspensionClocks.class);

  private static final String UPTIME = "/proc/uptime";

  /** The file is always shorter than this. */
  private static final int MAX_BYTES = 64;

  private static final long NANOS_PER_MILLISECOND = 1_000_000;

  /** The file contains seconds with two decimal places. */
  private static final long NANOS_PER_UNIT = 10_000_000;

  private volatile boolean hasUptime = true;

  SuspensionClocks() {}

  /** Returns the time of day. The protocol must not depend on it. */
  public static Instant timeOfDay() {
    return Instant.ofEpochMilli(timeOfDayMillis());
  }

  static long timeOfDayMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long timeOfDayNanos() {
    return System.currentTimeMillis() * NANOS_PER_MILLISECOND;
  }

  /**
   * The time since the computer was started. If the operating system does not provide it, the time
   * of day is used instead. Setting the time of day is then mistaken for a suspension.
   */
  @Override
  public long uptimeNanos() {
    if (hasUptime) {
      try (InputStream file = new FileInputStream(UPTIME)) {
        return parse(file.readNBytes(MAX_BYTES));
      } catch (IOException | NumberFormatException unreadable) {
        hasUptime = false;
        log.info(
            "{} cannot be read ({}). The time of day is used instead, to detect suspensions of this"
                + " computer.",
            UPTIME,
            ExceptionText.rawMessage(unreadable));
      }
    }
    return timeOfDayNanos();
  }

  /** See {@link Clock#suspendedNanos}. */
  long suspendedNanos() {
    long uptime = uptimeNanos();
    return hasUptime ? uptime - System.nanoTime() : 0;
  }

  /** Parses a number such as {@code 2703.52}, followed by a space. */
  static long parse(byte[] text) {
    long units = 0;
    int point = -1;
    for (int i = 0; i < text.length; i++) {
      if (text[i] == ' ' && point > 0 && i == point + 3) {
        return units * NANOS_PER_UNIT;
      } else if (text[i] == '.' && point < 0) {
        point = i;
      } else if (text[i] >= '0' && text[i] <= '9') {
        units = units * 10 + text[i] - '0';
      } else {
        break;
      }
    }
    throw new NumberFormatException("the text does not start with seconds and hundredths");
  }
}
