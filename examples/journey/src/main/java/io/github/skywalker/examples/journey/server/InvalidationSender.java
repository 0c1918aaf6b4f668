package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.pubsub.Subscriber;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.tracking.Invalidations;
import io.github.skywalker.examples.journey.server.wire.Reply;
import org.jspecify.annotations.Nullable;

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

  /** The messages that wait for replies. Further ones stay in the inbox, which is bounded. */
  private Invalidations.@Nullable Batch queued;

  /** Whether the pipeline has an entry that writes the queued messages. */
  private boolean hasEntry;

  InvalidationSender(ClientState client, Pipeline pipeline, Subscriber.Output output) {
    this.client = client;
    this.pipeline = pipeline;
    this.output = output;
    this.inbox = client.tracker().inbox();
  }

  boolean isDue() {
    return !inbox.isEmpty() && queued == null;
  }

  long heldBytes() {
    return (queued == null ? 0 : queued.bytes()) + client.tracker().heldBytes();
  }

  /** Passes the waiting messages on. Call it only if {@link #isDue}. */
  void send() {
    queued = inbox.take(client.usesResp3(), client.isSubscribed());
    // A blocked client can wait for ever, so it gets the messages between its attempts.
    pipeline.whileBlocked(() -> output.push(takeQueued()));
    if (queued != null && !hasEntry) {
      hasEntry = true;
      pipeline.answer(
          to -> {
            hasEntry = false;
            takeQueued().write(to);
          },
          0);
    }
  }

  private Reply takeQueued() {
    Reply messages = queued == null ? Reply.NONE : queued.messages();
    queued = null;
    return messages;
  }
}
