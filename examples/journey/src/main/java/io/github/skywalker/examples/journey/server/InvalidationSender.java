package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.pubsub.Subscriber;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.tracking.Invalidations;

/**
 * Sends the messages of the tracking to one connection. They follow the replies to its running
 * commands, because a client would otherwise cache a reply that is invalidated already. Thread: the
 * event loop of the connection.
 */
final class InvalidationSender {
  private final ClientState client;
  private final Pipeline pipeline;
  private final Subscriber.Output output;
  private final Invalidations inbox;

  /** The size of the messages in the pipeline. Further ones stay in the inbox, which is bounded. */
  private int queuedBytes;

  InvalidationSender(ClientState client, Pipeline pipeline, Subscriber.Output output) {
    this.client = client;
    this.pipeline = pipeline;
    this.output = output;
    this.inbox = client.tracker().inbox();
  }

  boolean isDue() {
    return !inbox.isEmpty() && queuedBytes == 0;
  }

  long heldBytes() {
    return queuedBytes + client.tracker().heldBytes();
  }

  /** Passes the waiting messages on. Call it only if {@link #isDue}. */
  void send() {
    Invalidations.Batch batch = inbox.take(client.usesResp3(), client.isSubscribed());
    if (pipeline.isBlocked()) {
      output.push(batch.messages());
      return;
    }
    queuedBytes = batch.bytes();
    pipeline.answer(
        to -> {
          queuedBytes = 0;
          batch.messages().write(to);
        },
        0);
  }
}
