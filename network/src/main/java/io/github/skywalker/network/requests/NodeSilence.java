package io.github.skywalker.network.requests;

/**
 * Decides when a client asks a node for an answer, and when it gives up their connection. Rule B4.
 *
 * <p>Not thread-safe.
 */
final class NodeSilence {
  /** The slowest link on which requests reach a node that does not confirm their progress. */
  private static final int SLOWEST_BYTES_PER_TICK = 8 << 10;

  private final boolean confirmsProgress;
  private int silentTicks;
  private int ticksSinceQuestion;
  private long progressOfFrame;
  private boolean owesAnswer;

  /** The size of the requests since the last question. */
  private long sentBytes;

  /** The size of the requests that may be ahead of the unanswered question. */
  private long bytesAhead;

  /**
   * Begins to watch an open connection.
   *
   * @param confirmsProgress whether the node sends replies while requests are slow to arrive
   */
  NodeSilence(boolean confirmsProgress) {
    this.confirmsProgress = confirmsProgress;
  }

  /** Whether the node was asked for the running nodes, and has not named them since. */
  boolean owesAnswer() {
    return owesAnswer;
  }

  /** Whether the node should be asked. The questions also show the node that the client runs. */
  boolean isQuestionDue() {
    return ticksSinceQuestion >= Silence.ASK_TICKS && (confirmsProgress || !owesAnswer);
  }

  void sent(int bytes) {
    sentBytes += bytes;
  }

  void asked() {
    owesAnswer = true;
    ticksSinceQuestion = 0;
    bytesAhead += sentBytes;
    sentBytes = 0;
  }

  /** Called when the node has named the running nodes. */
  void answered() {
    owesAnswer = false;
    bytesAhead = 0;
  }

  /** Called when the waiting requests, and so perhaps the question, were not sent. */
  void dropped() {
    owesAnswer = false;
  }

  /** Called when any reply has arrived. */
  void heard() {
    silentTicks = 0;
  }

  /**
   * Counts a tick, and returns whether the connection should be closed.
   *
   * @param progress see {@link Destinations#progressOfFrame}
   */
  boolean tick(long progress) {
    ticksSinceQuestion++;
    silentTicks = progress != 0 && progress != progressOfFrame ? 0 : silentTicks + 1;
    progressOfFrame = progress;
    long uploadTicks = confirmsProgress ? 0 : bytesAhead / SLOWEST_BYTES_PER_TICK;
    return silentTicks > Silence.CLOSE_TICKS + uploadTicks;
  }
}
