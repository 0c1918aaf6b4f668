package io.github.skywalker.network;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.virtual.Timeline;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The ports of one test in virtual time. All nodes are on one host. */
public final class VirtualPorts {
  static final String REFUSED = "Connection refused";

  private final Timeline timeline;
  private final Set<Integer> bound = new HashSet<>();
  private final Map<Integer, VirtualNetwork> serving = new HashMap<>();
  private int lastPort = 10_000;
  private long distanceNanos;

  public VirtualPorts(Timeline timeline) {
    this.timeline = timeline;
  }

  /** Returns a port that was not returned before. */
  public int next() {
    return ++lastPort;
  }

  /** Binds the address of a node, whose connections a loop serves. */
  public BoundAddress bind(RunLoop loop, NodeOptions options) throws IOException {
    int port = options.self().port();
    if (!bound.add(port)) {
      throw new IOException("Another node of this test listens on port " + port);
    }
    return new BoundAddress() {
      private boolean isTaken;

      @Override
      public Network open(byte[] dataId, int boot, Admission admission, Network.Receiver receiver) {
        Identity self = new Identity(options.self(), ByteString.copyFrom(dataId), boot);
        Handshake handshake = new Handshake(self, options.clusterName(), admission);
        isTaken = true;
        serving.put(
            port, new VirtualNetwork(VirtualPorts.this, loop, options, handshake, receiver));
        return serving.get(port);
      }

      @Override
      public void close() {
        if (!isTaken) {
          isTaken = true;
          free(port);
        }
      }
    };
  }

  /** Closes a port and all connections of its node at once, as the end of a process does. */
  public void cut(int port) {
    serving.get(port).close();
  }

  /** Gives each node its own site from now on, with a round trip between any two sites. */
  public void separate(Duration roundTrip) {
    distanceNanos = roundTrip.toNanos() / 2;
  }

  /** Returns the delay in one direction between two sites. */
  long distanceNanos() {
    return distanceNanos;
  }

  void free(int port) {
    bound.remove(port);
    serving.remove(port);
  }

  /** Returns the network that serves a port; null if there is none. */
  VirtualNetwork at(int port) {
    return serving.get(port);
  }

  Timeline timeline() {
    return timeline;
  }
}
