package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one group, as commands see them. An expired key counts as missing. Reading never
 * changes the replicated state, so a single replica can answer a read. Not thread-safe.
 */
public final class Keyspace {

  /** The expiry time of a key that does not expire. */
  public static final long NEVER = 0;

  /** The number of bytes that count as one step of work. */
  public static final int BYTES_PER_STEP = 16;

  final Records records;
  final GroupState state;
  final KeyCache cache;
  final Removals removals;
  final int group;
  final int groups;

  /** No key expires before this time. */
  long earliestExpiry;

  private KeyspaceListener listener = new KeyspaceListener() {};
  private long now;
  private long work;
  private long command;
  private long commandBytes;
  private boolean sawUnloggedExpiry;

  /** Opens the keys of a group, with a cache of about the given size. */
  public Keyspace(Records records, int group, int groups, long cacheBytes) {
    this.records = records;
    this.group = group;
    this.groups = groups;
    this.state = GroupState.read(records);
    this.cache = new KeyCache(records, state, cacheBytes);
    this.removals = new Removals(records);
  }

  /** The state and key counts of a group. Expired keys are counted until they are removed. */
  public record Summary(
      Distribution distribution,
      boolean isConverting,
      long keys,
      long expiringKeys,
      long movedKeys,
      Map<String, String> notes) {}

  public Summary summary() {
    return new Summary(
        state.distribution,
        state.isConverting,
        state.keys,
        state.expiringKeys,
        state.movedKeys,
        state.notes);
  }

  public Distribution distribution() {
    return state.distribution;
  }

  /** Returns whether a key belongs to this group. */
  public boolean owns(byte[] key) {
    return state.distribution.groupOf(key, groups) == group;
  }

  public void listen(KeyspaceListener events) {
    listener = events;
  }

  public KeyspaceListener listener() {
    return listener;
  }

  /** Begins a proposal at the time of the group. Returns the number of the proposal. */
  public long beginProposal(long time) {
    nextCommand();
    state.time = Math.max(state.time, time);
    now = state.time;
    return ++state.version;
  }

  /** Begins a read at the time of the local clock. */
  public void beginRead(long time) {
    nextCommand();
    now = Math.max(state.time, time);
    sawUnloggedExpiry = false;
  }

  /** Returns whether the read has met a key that is expired only by the local clock. */
  public boolean sawUnloggedExpiry() {
    return sawUnloggedExpiry;
  }

  /** Ends a command. Its containers may be evicted, and must not be used any more. */
  public void endCommand() {
    nextCommand();
    cache.trim();
  }

  /**
   * Counts the work of a long command toward the step limit of scripts. The number must be the same
   * on all replicas.
   */
  public void countWork(long steps) {
    work += steps;
  }

  /** Returns the steps that were counted so far. */
  public long work() {
    return work;
  }

  /** The time of the present command, in milliseconds since 1970. */
  public long now() {
    return now;
  }

  /** Returns the estimated size of the changes that {@link #writeBack} would write. */
  public long dirtyBytes() {
    return cache.dirtyBytes();
  }

  /** Writes all changes to the records. */
  public void writeBack() {
    cache.writeBack();
    removals.writeTo(records);
    state.writeTo(records);
  }

  boolean isLive(KeyEntry entry) {
    if (entry.isExpiredAt(now)) {
      sawUnloggedExpiry |= !entry.isExpiredAt(state.time);
      return false;
    }
    return entry.type != ValueType.NONE;
  }

  private @Nullable KeyEntry live(byte[] key) {
    KeyEntry entry = cache.find(key);
    return entry != null && isLive(entry) ? entry : null;
  }

  private @Nullable KeyEntry live(byte[] key, ValueType type) {
    KeyEntry entry = live(key);
    if (entry != null && entry.type != type) {
      throw CommandException.wrongType();
    }
    return entry;
  }

  public boolean exists(byte[] key) {
    return live(key) != null;
  }

  public ValueType type(byte[] key) {
    KeyEntry entry = live(key);
    return entry == null ? ValueType.NONE : entry.type;
  }

  /** Returns the expiry time of a key; {@link #NEVER} if it has none or is missing. */
  public long expiry(byte[] key) {
    KeyEntry entry = live(key);
    return entry == null ? NEVER : entry.expiry;
  }

  /** Returns a string, or null. After modifying the array, call {@link #updateString}. */
  public byte @Nullable [] string(byte[] key) {
    KeyEntry entry = live(key, ValueType.STRING);
    return entry == null ? null : entry.payload;
  }

  /** Returns a list, which is empty for a missing key. After a change, call {@link #update}. */
  public ListValue list(byte[] key) {
    KeyEntry entry = live(key, ValueType.LIST);
    return entry == null ? new ListValue() : (ListValue) use(entry);
  }

  /** Like {@link #list}, for a hash, set or sorted set. */
  public MemberTable table(byte[] key, ValueType type) {
    KeyEntry entry = live(key, type);
    return entry == null ? new MemberTable(type) : (MemberTable) use(entry);
  }

  /**
   * Loads a container, and counts its size toward {@link DataLimits#COMMAND_BYTES}. The size is
   * counted once for each command, whether the container was cached or not.
   */
  private Container use(KeyEntry entry) {
    Container container = cache.containerOf(entry);
    if (container.countedBy != command) {
      container.countedBy = command;
      commandBytes += container.bytes();
      if (commandBytes > DataLimits.COMMAND_BYTES) {
        throw new CommandException(
            "ERR the collections of one command can have at most "
                + DataLimits.COMMAND_BYTES
                + " bytes together; use fewer keys at a time");
      }
    }
    return container;
  }

  private void nextCommand() {
    command++;
    commandBytes = 0;
  }

  /** Replaces any value with a string. The array belongs to the key afterwards. */
  public void setString(byte[] key, byte[] value, long expiry) {
    replace(cache.findOrAdd(key), ValueType.STRING, value, null, expiry);
  }

  /** Like {@link #setString}, and keeps the expiry time. */
  public void updateString(byte[] key, byte[] value) {
    KeyEntry entry = cache.findOrAdd(key);
    replace(entry, ValueType.STRING, value, null, isLive(entry) ? entry.expiry : NEVER);
  }

  /**
   * Stores a changed container. A new one replaces the value and the expiry time of the key, and an
   * empty one removes the key.
   */
  @SuppressWarnings("ReferenceEquality") // An equal container would still be a new one.
  public void update(byte[] key, Container container) {
    if (container.size() == 0) {
      remove(key);
      return;
    }
    KeyEntry entry = cache.find(key);
    if (entry != null && entry.container == container) {
      cache.beginChange(entry);
      cache.endChange(entry);
    } else {
      DataLimits.checkElements(key, container.size());
      replace(
          entry == null ? cache.findOrAdd(key) : entry,
          container.type(),
          Bytes.EMPTY,
          container,
          NEVER);
    }
  }

  /** Sets the expiry time of an existing key. */
  public void setExpiry(byte[] key, long expiry) {
    KeyEntry entry = requireNonNull(live(key));
    cache.beginChange(entry);
    expire(entry, expiry);
    cache.endChange(entry);
  }

  /** Removes a key. Returns whether it existed. */
  public boolean remove(byte[] key) {
    KeyEntry entry = live(key);
    if (entry != null) {
      drop(entry);
    }
    return entry != null;
  }

  /** Frees the space of a key if it has expired. */
  public void removeIfExpired(byte[] key) {
    KeyEntry entry = cache.find(key);
    if (entry != null && entry.isExpiredAt(now)) {
      drop(entry);
    }
  }

  /** Copies or moves the value and the expiry time of an existing key to another key. */
  public void transfer(byte[] from, byte[] to, boolean keepsSource) {
    KeyEntry source = requireNonNull(live(from));
    ValueType type = source.type;
    long expiry = source.expiry;
    Container container = type.isContainer() ? use(source) : null;
    byte[] payload = container == null ? source.payload.clone() : Bytes.EMPTY;
    countWork((container == null ? payload.length : container.bytes()) / BYTES_PER_STEP);
    DataLimits.checkElements(to, container == null ? 0 : container.size());
    if (!keepsSource) {
      drop(source);
    } else if (container != null) {
      container = container.copy();
    }
    replace(cache.findOrAdd(to), type, payload, container, expiry);
  }

  private void drop(KeyEntry entry) {
    removals.add(entry);
    replace(entry, ValueType.NONE, Bytes.EMPTY, null, NEVER);
  }

  private void replace(
      KeyEntry entry, ValueType type, byte[] payload, @Nullable Container container, long expiry) {
    cache.beginChange(entry);
    entry.type = type;
    entry.payload = payload;
    entry.container = container;
    entry.isReplaced = true;
    expire(entry, expiry);
    if (container != null) {
      container.markNew();
    }
    cache.endChange(entry);
    if (type == ValueType.LIST || type == ValueType.ZSET) {
      listener.keyReady(entry.key);
    }
  }

  private void expire(KeyEntry entry, long expiry) {
    entry.expiry = expiry;
    if (expiry != NEVER) {
      earliestExpiry = Math.min(earliestExpiry, expiry);
    }
  }

  /**
   * Returns a token for {@link #isUnchanged}. It holds the number of the last proposal, whether the
   * group uses slots, and whether the key exists.
   */
  public long watch(byte[] key) {
    return (state.version << 2) | watchFlags(key);
  }

  /**
   * Returns whether a key has neither changed nor expired since {@link #watch} returned the token.
   * The token may come from any replica.
   */
  public boolean isUnchanged(byte[] key, long token) {
    KeyEntry entry = cache.find(key);
    boolean isRemoved = entry == null || entry.type == ValueType.NONE;
    long version = isRemoved ? removals.versionOf(key) : requireNonNull(entry).version;
    return version <= (token >> 2) && watchFlags(key) == (token & 3);
  }

  private int watchFlags(byte[] key) {
    return (state.distribution == Distribution.SLOTS ? 2 : 0) | (exists(key) ? 1 : 0);
  }

  /** Stores a named text that all servers can read. It is not a key, and clients do not see it. */
  public void note(String name, String value) {
    Map<String, String> notes = new HashMap<>(state.notes);
    notes.put(name, value);
    state.notes = Map.copyOf(notes);
  }

  /** Returns the text of a stored script, or null. */
  public byte @Nullable [] script(String sha) {
    return records.get(Layout.named(Layout.SCRIPT, Bytes.of(sha)));
  }

  public void addScript(String sha, byte[] text) {
    records.put(Layout.named(Layout.SCRIPT, Bytes.of(sha)), text);
  }

  public void removeScripts() {
    deleteRecords(Layout.SCRIPT);
  }

  void deleteRecords(byte type) {
    records.forEach(Layout.start(type), Layout.end(type), row -> records.delete(row.key()));
  }
}
