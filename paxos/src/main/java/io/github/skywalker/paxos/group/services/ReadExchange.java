package io.github.skywalker.paxos.group.services;

import com.google.common.collect.Lists;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.runtime.codec.ConfirmationCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.paxos.runtime.codec.Phase2Codec.Decoded;
import io.github.skywalker.util.NodeIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Sends the requests and answers that confirm the reads of all groups of one loop, in one message
 * to each peer. It leaves when the loop has run its waiting tasks, so it waits for no timer, no
 * answer and no group. Rule R8.
 *
 * <p>Thread: group loop.
 */
public final class ReadExchange {
  private final Network network;
  private final Executor loop;

  /** The messages for each peer; empty unless a task for them waits. */
  private Map<Integer, List<Decoded>> gathered = new TreeMap<>();

  public ReadExchange(Network network, Executor loop) {
    this.network = network;
    this.loop = loop;
  }

  /** Whether a message confirms reads, and can be shared. Those of leases have no ticket. */
  public static boolean takes(Message message) {
    return (message instanceof Message.Confirm asked && asked.ticket() != 0)
        || (message instanceof Message.Confirmed answer && answer.ticket() != 0);
  }

  /** Sends a message soon, for which {@link #takes} holds. */
  public void add(int peer, int group, Message message) {
    if (gathered.isEmpty()) {
      loop.execute(this::sendAll);
    }
    gathered
        .computeIfAbsent(NodeIds.boxed(peer), none -> new ArrayList<>())
        .add(new Decoded(group, message));
  }

  private void sendAll() {
    Map<Integer, List<Decoded>> due = gathered;
    gathered = new TreeMap<>();
    due.forEach(this::send);
  }

  private void send(int peer, List<Decoded> all) {
    if (all.size() == 1) {
      network.sendFirst(peer, MessageCodec.write(all.get(0).group(), all.get(0).message()));
      return;
    }
    for (List<Decoded> part : Lists.partition(all, ConfirmationCodec.MAX_ENTRIES)) {
      network.sendFirst(peer, ConfirmationCodec.write(part));
    }
  }
}
