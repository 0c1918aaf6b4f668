package io.github.skywalker.storage;

/**
 * One record of a group's log. The store knows the group, the instance and the kind of a record,
 * and does not interpret its bytes.
 *
 * <p>The constructor computes the checksum. It runs on the group's own loop, which has just written
 * the bytes, and in parallel with the sync of another batch. This saves time on the one thread that
 * writes the log.
 */
public final class LogRecord {

  /** An empty array. */
  public static final byte[] EMPTY = new byte[0];

  /** The effect of a record. */
  public enum Kind {
    /** The state of the group. Replaces the previous state. The instance is 0. */
    STATE,
    /**
     * The value of the group at an instance, from 1 up. Replaces the previous value of that
     * instance.
     */
    VALUE,
    /**
     * Deletes all values of the group up to this instance, but not its state. Has no bytes.
     *
     * <p>Has no effect if an earlier record cleaned up to the same or a higher instance. A value
     * that is written later at a cleaned instance is stored like any other value, so a group must
     * not write there again.
     */
    CLEAN,
    /**
     * Deletes all values of the group, and the instance up to which it has cleaned, but not its
     * state. Has no bytes. The instance is 0.
     */
    DROP
  }

  private final int group;
  private final Kind kind;
  private final long instance;
  private final byte[] head;
  private final byte[] body;
  private final long bytes;
  private final int checksum;

  /**
   * Creates a record.
   *
   * @param group the id of the group, from 0 up
   * @param kind the effect of the record
   * @param instance the instance; see each {@link Kind}
   * @param head a small part that belongs to this record alone; must not change afterwards
   * @param body a large part, such as a value, that other records may share; must not change
   *     afterwards
   */
  public LogRecord(int group, Kind kind, long instance, byte[] head, byte[] body) {
    this(
        group,
        kind,
        instance,
        head,
        body,
        BatchFormat.checksum(BatchFormat.code(kind), group, instance, head, body));
  }

  /** Creates a record that was read. The caller has verified the checksum. */
  LogRecord(int group, Kind kind, long instance, byte[] head, byte[] body, int checksum) {
    this.group = group;
    this.kind = kind;
    this.instance = instance;
    this.head = head;
    this.body = body;
    this.bytes = head.length + (long) body.length;
    this.checksum = checksum;
  }

  /** Returns the id of the group. */
  public int group() {
    return group;
  }

  /** Returns the effect of the record. */
  public Kind kind() {
    return kind;
  }

  /** Returns the instance; see each {@link Kind}. */
  public long instance() {
    return instance;
  }

  /** Returns the small part. The caller must not change it. */
  public byte[] head() {
    return head;
  }

  /** Returns the large part. The caller must not change it. */
  public byte[] body() {
    return body;
  }

  /**
   * Returns the length of head and body. Does not access the arrays, which may be in the cache of
   * another processor.
   */
  long bytes() {
    return bytes;
  }

  /**
   * Returns the checksum of the record on disk, before it is combined with the base of a segment.
   */
  int checksum() {
    return checksum;
  }

  @Override
  public String toString() {
    return kind + " of group " + group + " at instance " + instance + ", " + bytes() + " bytes";
  }
}
