package io.github.skywalker.util;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.slf4j.LoggerFactory;

/**
 * Names options as the user sets them. A jar that sets options in another way, such as the starter
 * for Spring Boot, lists its own names in a resource. Thread: any.
 */
public final class OptionNames {
  private static final String RESOURCE = "META-INF/skywalker/option-names.properties";
  private static final Properties NAMES = load();

  private OptionNames() {}

  private static Properties load() {
    Properties names = new Properties();
    try (InputStream in = OptionNames.class.getClassLoader().getResourceAsStream(RESOURCE)) {
      if (in != null) {
        names.load(in);
      }
    } catch (IOException failed) {
      LoggerFactory.getLogger(OptionNames.class)
          .warn("{} cannot be read, so messages name the Java options.", RESOURCE, failed);
    }
    return names;
  }

  /** Returns the words for an option in advice. By default, they are those for a Java program. */
  public static String of(String inJava) {
    return NAMES.getProperty(inJava, inJava);
  }

  /** Like {@link #of(String)}, for an option that command lines have as well. */
  public static String of(String inJava, String flag) {
    return NAMES.getProperty(inJava, inJava + " (option " + flag + ")");
  }
}
