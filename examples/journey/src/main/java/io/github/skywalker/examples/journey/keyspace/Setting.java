package io.github.skywalker.examples.journey.keyspace;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A setting that CONFIG SET can change. The settings are part of the state of each group. */
public enum Setting {
  MAXMEMORY("maxmemory", "0", Setting::memory),
  MAXMEMORY_POLICY("maxmemory-policy", "noeviction", Setting::policy),
  NOTIFY_KEYSPACE_EVENTS("notify-keyspace-events", "", EventClass::normalize),
  SLOWLOG_LOG_SLOWER_THAN("slowlog-log-slower-than", "10000", text -> number(text, -1)),
  SLOWLOG_MAX_LEN("slowlog-max-len", "128", text -> number(text, 0));

  private static final Pattern MEMORY = Pattern.compile("(\\d{0,19})(?:([kmg])(b)?|b)?");

  private final String label;
  final String initial;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final UnaryOperator<String> normalizer;

  Setting(String label, String initial, UnaryOperator<String> normalizer) {
    this.label = label;
    this.initial = initial;
    this.normalizer = normalizer;
  }

  /** Returns the setting with a name in lower case; null if there is none. */
  public static @Nullable Setting find(String name) {
    return Arrays.stream(values()).filter(each -> each.label.equals(name)).findAny().orElse(null);
  }

  /** The name in CONFIG GET and CONFIG SET. */
  public String label() {
    return label;
  }

  /**
   * Returns a value in the form in which CONFIG GET shows it.
   *
   * @throws IllegalArgumentException with the reason that Redis gives, if the value is invalid
   */
  String normalize(String value) {
    return normalizer.apply(value);
  }

  private static String memory(String text) {
    Matcher parts = MEMORY.matcher(Ascii.toLowerCase(text));
    if (parts.matches()) {
      int power = parts.group(2) == null ? 0 : 1 + "kmg".indexOf(parts.group(2));
      BigInteger unit = BigInteger.valueOf(parts.group(3) == null ? 1000 : 1024).pow(power);
      BigInteger bytes = new BigInteger("0" + parts.group(1)).multiply(unit);
      if (bytes.bitLength() < Long.SIZE) {
        return bytes.toString();
      }
    }
    throw new IllegalArgumentException("argument must be a memory value");
  }

  private static String policy(String text) {
    List<String> labels =
        Arrays.stream(EvictionPolicy.values()).map(EvictionPolicy::label).toList();
    if (!labels.contains(Ascii.toLowerCase(text))) {
      throw new IllegalArgumentException(
          "argument(s) must be one of the following: " + String.join(", ", labels));
    }
    return Ascii.toLowerCase(text);
  }

  private static String number(String text, long least) {
    Long value = Longs.tryParse(text);
    if (value == null || !value.toString().equals(text)) {
      throw new IllegalArgumentException("argument couldn't be parsed into an integer");
    }
    if (value < least) {
      throw new IllegalArgumentException(
          "argument must be between " + least + " and " + Long.MAX_VALUE + " inclusive");
    }
    return text;
  }
}
