package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.NodeCard;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** An exchange of cards with the node on a host, over a connection of its own. Rule J1. */
final class SimVisit {

  private final Fabric fabric;
  private final SimNetwork from;
  private final int toHost;
  private final NodeCard card;
  private final CompletableFuture<NodeCard> answer = new CompletableFuture<>();

  SimVisit(Fabric fabric, SimNetwork from, int toHost, NodeCard card) {
    this.fabric = fabric;
    this.from = from;
    this.toHost = toHost;
    this.card = card;
  }

  /** Returns the card of the other node. */
  CompletableFuture<NodeCard> begin() {
    fabric.figures().count("visits");
    fabric.scheduler().after(SimConnection.HANDSHAKE_NANOS, this::fail);
    fabric.hop(from.host(), toHost, this::arrive, this::fail);
    return answer;
  }

  private void arrive() {
    SimNetwork there = fabric.at(toHost);
    if (there == null || there.visitors() == null) {
      fail();
      return;
    }
    there.run(() -> {
      there.visitors().visited(card);
      NodeCard theirs = there.visitors().card();
      fabric.hop(toHost, from.host(), () -> from.run(() -> answer.complete(theirs)), this::fail);
    });
  }

  private void fail() {
    if (!answer.isDone()) {
      from.run(() -> answer.completeExceptionally(new IOException("no node answers")));
    }
  }
}
