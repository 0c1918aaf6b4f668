package io.github.skywalker.api;

/**
 * Takes the events and messages of a machine that has {@link StateMachine#feedOptions}. They are
 * part of the replicated state, so a machine must make the same calls on all replicas. All arrays
 * are copied.
 *
 * <p>A message stays in the state of its sender until the reply. That backlog has these limits:
 *
 * <ul>
 *   <li>A group can have 32 MiB. One target can have 4 MiB of that, or only 128 KiB while the total
 *       exceeds 16 MiB. A message counts with the name of its target and 128 bytes more.
 *   <li>A node can exceed {@link NodeOptions#maxBacklogBytes}, so leave heap and disk beyond it.
 *       The bound takes effect only with the next heartbeat, and each group may still send 1 KiB to
 *       a full target. A replica that catches up or moves brings its whole backlog, and a group
 *       that has stopped or lost its majority does not count.
 *   <li>Messages that wait for a version count towards the backlog of their target, for all
 *       senders. So raise the version of the target first.
 *   <li>Several failed targets can use up a node's memory for deliveries. Other messages then wait
 *       until these targets have a master again, or until their deliveries time out after 10 s,
 *       which can recur. Raise {@code maxBacklogBytes} for that.
 *   <li>Each pair of a sender and a target takes heap. A backup or recovery also holds a small
 *       entry for each waiting message, so do not back up while millions wait.
 *   <li>A checkpoint fails while the unanswered messages and the undelivered replies of its group
 *       exceed 1,792 MiB. The replies to one sender can take 8 MiB.
 * </ul>
 *
 * <p>Thread: apply loop, and only during the call of the machine that has received this object.
 */
public interface Effects {
  /** The most bytes in the key and the value of an event together. */
  int MAX_EVENT_BYTES = 2 << 20;

  /** The most bytes in the command of a message. */
  int MAX_MESSAGE_BYTES = 64 << 10;

  /** The most bytes in an output that returns to the sender of a message. */
  int MAX_OUTPUT_BYTES = 4 << 10;

  /** Drops events and takes no messages, as a group does below {@link FeedOptions#sinceVersion}. */
  @SuppressWarnings("ClassInitializationDeadlock") // Only this field uses NoEffects.
  Effects NONE = new NoEffects();

  /**
   * Appends an event to the feed of the group.
   *
   * @param key subscribers can select events by its prefix; may be empty
   * @throws IllegalArgumentException if the event exceeds {@link #MAX_EVENT_BYTES}
   */
  void emit(byte[] key, byte[] value);

  /**
   * Tells the subscribers of the feed that an operator has restored the rows of a key; see {@link
   * FeedListener#onRestored}. Machines with tables do that themselves. It needs {@linkplain
   * Execution#format format} 9. Default: does nothing.
   */
  default void announceRestore(byte[] key) {}

  /**
   * Sends a command to a managed group. Its machine executes the command exactly once, after the
   * earlier ones of this group. Then this machine gets an execution with a {@link Execution#reply}.
   *
   * <p>If an operator skips the present command, the messages that a minority has delivered for it
   * are not recalled. Skipping a reply drops that reply.
   *
   * @param group the name of the target. Any text is allowed up to {@link
   *     Catalog#MAX_NAME_CHARACTERS}.
   * @return false if nothing is sent: the backlog of unanswered messages is full, in this group or
   *     on the node of a member ({@link NodeOptions#maxBacklogBytes}), the name is too long or no
   *     valid Unicode, the command exceeds {@link #MAX_MESSAGE_BYTES}, or the group is below {@link
   *     FeedOptions#sinceVersion} or {@linkplain Catalog#deleteGroup being deleted}. The result is
   *     the same on all replicas.
   */
  default boolean send(String group, byte[] command) {
    return send(group, command, 0);
  }

  /**
   * Like {@link #send(String, byte[])}. The message, and the later ones to that target, wait until
   * the target has reached a {@linkplain StateMachine#version version}.
   */
  boolean send(String group, byte[] command, int requiredVersion);

  /**
   * Sends a command to the shard that has a key, whatever the number of shards is. The messages of
   * this group for one key are executed in their order. A machine with tables uses its {@code
   * Messages} in place of this method.
   *
   * @param shards the name of {@link Shards}, or of a single group, which then has all keys
   * @param keys return in {@link MessageReply#keys}
   * @param requiredVersion as in {@link #send(String, byte[], int)}
   * @param isFromReply whether the machine is executing a reply, which it cannot refuse. Neither a
   *     full backlog nor a deletion then prevents the message.
   * @return false as for {@link #send(String, byte[])}, if a key is too long, if the name is that
   *     of one shard, and before {@linkplain Execution#format format} 9
   */
  default boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    throw new UnsupportedOperationException(getClass().getName() + " must implement sendToKey");
  }

  /** Returns a mark for {@link #rollBack}. It is valid until the call of the machine returns. */
  int savepoint();

  /** Drops the events and messages since a {@link #savepoint}, for a command that is refused. */
  void rollBack(int savepoint);
}
