package io.github.skywalker.examples.saber.config;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys and values of a {@code zoo.cfg}. Tracks which keys were looked up, so that unused
 * settings can be reported.
 */
public final class ConfigFile {

  /** ZooKeeper reads most settings also from a system property with this prefix. */
  private static final String PROPERTY_PREFIX = "zookeeper.";

  private static final List<String> PROPERTIES_WITHOUT_PREFIX =
      List.of(
          "jute.maxbuffer",
          "znode.container.checkIntervalMs",
          Settings.READ_ONLY_MODE,
          JaasFile.KEY);

  /** Settings of ZooKeeper's client that begin like the line of a server. */
  private static final Set<String> NOT_SERVERS = Set.of("server.principal", "server.realm");

  private final SortedMap<String, String> values = new TreeMap<>();
  private final Set<String> used = new HashSet<>();
  private final List<String> warnings = new ArrayList<>();

  /** Adds the system properties that are settings. Later calls replace their values. */
  public void loadProperties(Properties system) {
    for (String name : new TreeSet<>(system.stringPropertyNames())) {
      if (name.startsWith(PROPERTY_PREFIX) || PROPERTIES_WITHOUT_PREFIX.contains(name)) {
        set(name, system.getProperty(name));
      }
    }
  }

  /** Adds the settings of a file, and of the {@code dynamicConfigFile} that it names. */
  public void load(Path file) throws IOException {
    loadOne(file);
    String dynamic = text("dynamicConfigFile", "");
    if (!dynamic.isEmpty()) {
      loadOne(Path.of(dynamic));
    }
  }

  private void loadOne(Path file) throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(TextFile.read(file)));
    } catch (IllegalArgumentException escape) {
      throw new IOException(
          file + " has an invalid escape sequence. Write each backslash twice", escape);
    }
    properties.stringPropertyNames().forEach(key -> set(key, properties.getProperty(key)));
  }

  /** Adds or replaces a setting. The key may have the prefix of a system property. */
  public void set(String key, String value) {
    values.put(
        key.startsWith(PROPERTY_PREFIX) ? key.substring(PROPERTY_PREFIX.length()) : key,
        value.strip());
  }

  /** Whether a setting is given. */
  public boolean has(String key) {
    return values.containsKey(key);
  }

  String text(String key, String otherwise) {
    used.add(key);
    return values.getOrDefault(key, otherwise);
  }

  int number(String key, int otherwise, int min, int max) {
    return (int) longNumber(key, otherwise, min, max);
  }

  /** Reads a decimal or hexadecimal number. As in ZooKeeper, -1 selects the default. */
  long longNumber(String key, long otherwise, long min, long max) {
    String text = text(key, min < 0 ? Long.toString(otherwise) : "-1");
    if (min >= 0 && text.equals("-1")) {
      return otherwise;
    }
    Long number =
        text.startsWith("0x") ? Longs.tryParse(text.substring(2), 16) : Longs.tryParse(text);
    if (number == null || number < min || number > max) {
      throw new IllegalArgumentException(
          key + " must be a number from " + min + " to " + max + "; got \"" + text + "\"");
    }
    return number;
  }

  boolean flag(String key) {
    return flag(key, false);
  }

  boolean flag(String key, boolean otherwise) {
    String text = text(key, Boolean.toString(otherwise));
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException(key + " must be true or false; got \"" + text + "\"");
    }
    return Boolean.parseBoolean(text);
  }

  SortedMap<String, String> withPrefix(String prefix) {
    SortedMap<String, String> found = values.subMap(prefix, prefix + Character.MAX_VALUE);
    used.addAll(found.keySet());
    return found;
  }

  List<ServerLine> servers() {
    return values.keySet().stream()
        .filter(key -> key.startsWith(ServerLine.PREFIX) && !NOT_SERVERS.contains(key))
        .map(key -> ServerLine.parse(key + "=" + text(key, "")))
        .toList();
  }

  /** Returns the keys that {@link Settings#of} has not read. */
  public List<String> withoutEffect() {
    return values.keySet().stream().filter(key -> !used.contains(key)).toList();
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  /** Returns the warnings about settings that {@link Settings#of} has accepted. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }
}
