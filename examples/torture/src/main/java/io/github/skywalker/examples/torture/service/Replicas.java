package io.github.skywalker.examples.torture.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;

/** Compares the content of replicas. */
public final class Replicas {

  private static final int NAMED_KEYS = 5;

  /** Reads the content of a replica. */
  public interface Reader {
    /** Returns a short description of the value of each key. */
    SortedMap<String, String> read(int node) throws IOException;
  }

  private Replicas() {}

  /** Reads all nodes at the same time, and describes a difference; empty if there is none. */
  public static String difference(SortedSet<Integer> nodes, Reader reader)
      throws IOException, InterruptedException {
    List<Integer> ids = List.copyOf(nodes);
    List<Callable<SortedMap<String, String>>> reads = new ArrayList<>();
    ids.forEach(node -> reads.add(() -> reader.read(node)));
    List<SortedMap<String, String>> contents = Parallel.call(reads);
    for (int i = 1; i < ids.size(); i++) {
      List<String> keys = differences(contents.get(0), contents.get(i));
      if (!keys.isEmpty()) {
        return String.format(
            Locale.ROOT,
            "nodes %d and %d differ in %d keys: %s",
            ids.get(0),
            ids.get(i),
            keys.size(),
            keys.subList(0, Math.min(keys.size(), NAMED_KEYS)));
      }
    }
    return "";
  }

  private static List<String> differences(Map<String, String> one, Map<String, String> other) {
    SortedSet<String> keys = new TreeSet<>(one.keySet());
    keys.addAll(other.keySet());
    return keys.stream()
        .filter(key -> !Objects.equals(one.get(key), other.get(key)))
        .map(key ->
            key
                + " is "
                + one.getOrDefault(key, "missing")
                + " and "
                + other.getOrDefault(key, "missing"))
        .toList();
  }

  /** Returns the length and a checksum of a text. */
  public static String fingerprint(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(ISO_8859_1));
    return text.length() + " bytes, checksum " + Long.toHexString(crc.getValue());
  }
}
