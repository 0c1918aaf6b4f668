package io.github.skywalker.coordination;

import io.github.skywalker.coordination.SharedMap.Entry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a listener only the differences from its last state, also when all rows are read again. */
final class Differences implements Watch.Follower {
  private static final Logger log = LoggerFactory.getLogger(Differences.class);

  private final BiConsumer<String, Optional<Entry>> listener;
  private final Map<String, Long> versions = new TreeMap<>();

  /** The keys that count as deleted unless the present reading finds them. */
  private final Set<String> unconfirmed = new TreeSet<>();

  /**
   * Creates a follower.
   *
   * @param required the keys whose absence at the start is passed on, too
   */
  Differences(List<String> required, BiConsumer<String, Optional<Entry>> listener) {
    this.listener = listener;
    required.forEach(key -> versions.put(key, 0L));
  }

  @Override
  public void loading() {
    unconfirmed.addAll(versions.keySet());
  }

  @Override
  public void changed(byte[] key, byte[] row) {
    String name = SharedMap.nameOf(key);
    unconfirmed.remove(name);
    tell(name, SharedMap.entryOf(key, row));
  }

  @Override
  public void loaded() {
    unconfirmed.forEach(key -> tell(key, Optional.empty()));
    unconfirmed.clear();
  }

  private void tell(String key, Optional<Entry> entry) {
    Long before = entry.isEmpty() ? versions.remove(key) : versions.put(key, entry.get().version());
    if (!entry.map(Entry::version).equals(Optional.ofNullable(before))) {
      try {
        listener.accept(key, entry);
      } catch (RuntimeException failure) {
        log.error("The listener of a watch has failed. It gets the next change.", failure);
      }
    }
  }
}
