package io.github.skywalker.examples.journey.keyspace;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import org.jspecify.annotations.Nullable;

/** The texts of the scripts of a group, by their SHA-1. */
public final class StoredScripts {
  private static final int KNOWN_SCRIPTS = 1000;

  private final Records records;
  private final Cache<String, Boolean> known =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(KNOWN_SCRIPTS).build();

  StoredScripts(Records records) {
    this.records = records;
  }

  /** Returns true if a script is stored and was used recently. Thread: any. */
  public boolean isKnown(String sha) {
    return known.getIfPresent(sha) != null;
  }

  /** Returns the text of a script, or null. */
  public byte @Nullable [] get(String sha) {
    byte[] text = records.get(Layout.named(Layout.SCRIPT, Bytes.of(sha)));
    if (text != null) {
      known.put(sha, true);
    }
    return text;
  }

  public void add(String sha, byte[] text) {
    records.put(Layout.named(Layout.SCRIPT, Bytes.of(sha)), text);
    known.put(sha, true);
  }

  void forgetKnown() {
    known.invalidateAll();
  }

  public void clear() {
    forgetKnown();
    records.deleteRange(Layout.start(Layout.SCRIPT), Layout.end(Layout.SCRIPT));
  }
}
