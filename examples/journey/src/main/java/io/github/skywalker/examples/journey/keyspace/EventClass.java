package io.github.skywalker.examples.journey.keyspace;

import java.util.EnumSet;
import java.util.Set;

/** A class of keyspace notifications, or one of their two kinds of channels. */
public enum EventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  ZSET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  MODULE('d'),
  NEW_KEY('n'),
  KEYSPACE('K'),
  KEYEVENT('E'),
  KEY_MISS('m');

  /** The classes that the letter A stands for. */
  private static final String ALL = "g$lshzxetd";

  /** The letter in the setting {@code notify-keyspace-events}. */
  private final char letter;

  EventClass(char letter) {
    this.letter = letter;
  }

  @SuppressWarnings("EnumOrdinal") // The bits are not stored.
  int bit() {
    return 1 << ordinal();
  }

  /** Returns the classes that a value of the setting names. */
  static Set<EventClass> parse(String letters) {
    String expanded = letters.contains("A") ? letters.replace("A", "") + ALL : letters;
    Set<EventClass> classes = EnumSet.noneOf(EventClass.class);
    for (int i = 0; i < expanded.length(); i++) {
      classes.add(of(expanded.charAt(i)));
    }
    return classes;
  }

  private static EventClass of(char letter) {
    for (EventClass each : values()) {
      if (each.letter == letter) {
        return each;
      }
    }
    throw new IllegalArgumentException("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
  }

  /** Returns a value of the setting in the form in which CONFIG GET shows it. */
  static String normalize(String letters) {
    StringBuilder text = new StringBuilder();
    parse(letters).forEach(each -> text.append(each.letter));
    return text.toString().replace(ALL, "A");
  }
}
