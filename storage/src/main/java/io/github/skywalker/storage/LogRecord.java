package io.github.skywalker.storage;

/**
 * One record of a group's log. The store knows the group, the instance and the kind of a record,
 * and does not interpret its bytes.
 *
 * <p>The constructor computes the checksum. It runs on the group's own loop, which has just written
 * the bytes, and in parallel with the sync of another batch. This saves time on the one thread that
 * writes the log.
 *
 * @param group the id of the group, from 0 up
 * @param instance the instance; see each {@link Kind}
 * @param head a small part that belongs to this record alone; must not change afterwards
 * @param body a large part, such as a value, that other records may share; must not change
 *     afterwards
 * @param bytes the length of head and body. The writer of the log reads it in place of the arrays,
 *     which may be in the cache of another processor.
 * @param checksum the checksum on disk, before it is combined with the base of a segment
 */
public record LogRecord(
    int group, Kind kind, long instance, byte[] head, byte[] body, long bytes, int checksum) {

  public static final byte[] EMPTY = new byte[0];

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

  /** Creates a record, and computes its checksum. */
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
    this(group, kind, instance, head, body, head.length + (long) body.length, checksum);
  }

  @Override
  public String toString() {
    return kind + " of group " + group + " at instance " + instance + ", " + bytes() + " bytes";
  }
}
