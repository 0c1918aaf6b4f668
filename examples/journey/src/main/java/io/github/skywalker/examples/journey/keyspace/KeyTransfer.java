package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

/** Copies and moves keys. A move copies no elements. */
public final class KeyTransfer {

  private KeyTransfer() {}

  /** Gives the value and the expiry time of an existing key to a key of any database. */
  public static void run(Keyspace keys, byte[] from, int database, byte[] to, boolean keepsSource) {
    KeyEntry source = requireNonNull(keys.cache.find(from));
    long expiry = source.expiry;
    Container value = source.hasBody ? keys.use(source) : keys.newString(source.payload.clone());
    boolean isString = source.type == ValueType.STRING;
    if (keepsSource || !source.hasBody || keys.limits() == DataLimits.FORMAT_2) {
      keys.limits().checkProcessed(value.bytes());
      keys.countWork((isString ? value.size() : value.bytes()) / Keyspace.BYTES_PER_STEP);
    }
    keys.limits().checkElements(to, isString ? 0 : value.size());
    if (!keepsSource) {
      keys.removals.add(keys.databases.selected, source);
      keys.assign(source, null, Keyspace.NEVER);
    } else if (source.hasBody) {
      value = value.copy();
    }
    int selected = keys.database();
    keys.select(database);
    boolean replaces = keys.exists(to);
    keys.replace(keys.cache.findOrAdd(to), value, expiry);
    if (replaces) {
      keys.events().report(EventClass.NEW_KEY, "new", to); // Redis removes the old key first.
    }
    keys.select(selected);
  }
}
