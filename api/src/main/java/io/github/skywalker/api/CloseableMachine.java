package io.github.skywalker.api;

/**
 * A state machine that the node closes, for example because it has opened a database.
 *
 * <p>The node closes only machines with this interface. It never calls a method {@code close} of
 * another machine, not even of one that implements {@link AutoCloseable}.
 *
 * <p>Such a machine serves one replica, once. A node refuses a machine that was given to a node
 * before, so create new machines for each start.
 *
 * <p>Release large data in {@link #close}: the node keeps a reference to the first machines of a
 * managed replica until that replica ends.
 */
public interface CloseableMachine extends StateMachine {
  /**
   * Announces that the node waits for the present calls, snapshots and digests, in order to {@link
   * #close} the machine. End waits that may take long, such as one for disk space. Further values
   * may still be executed. It is called at most once, and must not block. Default: does nothing.
   * Thread: any, also during other calls.
   */
  default void beforeClose() {}

  /**
   * Releases the resources of the machine, and keeps its files. It is called exactly once: when the
   * replica leaves the node or is replaced, when the node closes, or when the replica cannot be
   * opened. All other calls have returned before, and all snapshots and digests are closed. {@link
   * GroupType#removed} comes later.
   *
   * <p>Afterwards the node calls only methods that describe the machine, such as {@link
   * #machineId}. Thread: any thread of the node, or the caller of a start or creation that fails.
   * The call sees the effects of all earlier calls, and may block.
   *
   * <p>The machines of a group are closed in the reverse order of their addition. A replica that
   * only stops keeps its machines open.
   *
   * @throws Exception if that fails. The node logs it, and does not repeat the call.
   */
  void close() throws Exception;
}
