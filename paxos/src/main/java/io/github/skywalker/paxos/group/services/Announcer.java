package io.github.skywalker.paxos.group.services;

import com.google.common.collect.Lists;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.runtime.codec.AnnouncementCodec;
import io.github.skywalker.paxos.runtime.codec.AnnouncementCodec.Announcement;
import io.github.skywalker.paxos.runtime.codec.Phase2Codec;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NodeIds;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * Sends the announcements of chosen values that the groups of one loop have held back. They share
 * one timer, and one message to each peer.
 *
 * <p>Thread: group loop.
 */
public final class Announcer {
  /** The longest delay of an announcement. */
  public static final long MAX_HOLD_NANOS = 5_000_000;

  /** A group that holds an announcement back. */
  public interface Holder {
    /** Passes on the held announcement for each of its receivers, if there still is one. */
    void release(ObjIntConsumer<Announcement> out);
  }

  private final Network network;
  private final RunLoop loop;
  private final Clock clock;

  /** The groups that have held an announcement since the timer was set; empty without a timer. */
  private List<Holder> senders = new ArrayList<>();

  public Announcer(Network network, RunLoop loop, Clock clock) {
    this.network = network;
    this.loop = loop;
    this.clock = clock;
  }

  /** Calls {@link Holder#release} soon. */
  public void add(Holder sender) {
    if (senders.isEmpty()) {
      loop.at(clock.nanos() + MAX_HOLD_NANOS, this::sendAll);
    }
    senders.add(sender);
  }

  private void sendAll() {
    List<Holder> due = senders;
    senders = new ArrayList<>();
    Map<Integer, List<Announcement>> byPeer = new TreeMap<>();
    for (Holder sender : due) {
      sender.release((announcement, peer) ->
          byPeer.computeIfAbsent(NodeIds.boxed(peer), none -> new ArrayList<>()).add(announcement));
    }
    byPeer.forEach(this::send);
  }

  private void send(int peer, List<Announcement> all) {
    if (all.size() == 1) {
      Announcement only = all.get(0);
      network.sendEncoded(
          peer, Objects.requireNonNull(Phase2Codec.write(only.group(), only.chosen())), false);
      return;
    }
    for (List<Announcement> part : Lists.partition(all, AnnouncementCodec.MAX_GROUPS)) {
      network.send(peer, Network.Lane.PROMPT, AnnouncementCodec.write(part));
    }
  }
}
