package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * A client in cluster mode. It takes the masters of the slots from CLUSTER SLOTS of its first
 * server, and follows MOVED. Not thread-safe.
 */
final class ClusterClient implements Connection {

  /** Servers can send a client back and forth while a master or a slot changes. */
  private static final int MAX_REDIRECTIONS = 5;

  /** Commands for one slot. They are repeated after a redirection. */
  interface Exchange<T> {
    T run(RedisClient server) throws IOException;
  }

  /** One range of CLUSTER SLOTS, with the master as its first node. */
  record Range(int first, int last, List<Integer> nodes) {}

  private final Addresses addresses;
  private final HashTags tags;
  private final int answerMillis;
  private final int firstNode;
  private final LongAdder redirections;
  private final Map<Integer, RedisClient> servers = new HashMap<>();
  private final int[] masters = new int[HashTags.SLOTS];
  private boolean isOutdated;

  ClusterClient(
      Addresses addresses, HashTags tags, int node, int answerMillis, LongAdder redirections)
      throws IOException {
    this.addresses = addresses;
    this.tags = tags;
    this.answerMillis = answerMillis;
    this.redirections = redirections;
    this.firstNode = node;
    refresh();
  }

  private void refresh() throws IOException {
    try (RedisClient first = new RedisClient(addresses, firstNode, answerMillis)) {
      for (Range range : slots(first)) {
        Arrays.fill(masters, range.first(), range.last() + 1, range.nodes().get(0));
      }
    }
  }

  static List<Range> slots(RedisClient server) throws IOException {
    List<Range> ranges = new ArrayList<>();
    for (Reply range : server.call("CLUSTER", "SLOTS").elements()) {
      List<Reply> parts = range.elements();
      List<Integer> nodes =
          parts.stream()
              .skip(2)
              .map(
                  node -> Integer.valueOf(node.elements().get(0).text().substring("node".length())))
              .toList();
      ranges.add(new Range((int) parts.get(0).number(), (int) parts.get(1).number(), nodes));
    }
    return ranges;
  }

  /** Runs commands on the master of a hash tag, which is given without braces. */
  <T> T in(String tag, Exchange<T> exchange) throws IOException {
    int slot = HashTags.slot(tag);
    for (int attempt = 0; ; attempt++) {
      int node = masters[slot];
      RedisClient server = servers.get(node);
      if (server == null) {
        server = new RedisClient(addresses, node, answerMillis).inClusterMode();
        servers.put(node, server);
      }
      try {
        return exchange.run(server);
      } catch (Moved moved) {
        redirections.increment();
        masters[moved.slot] = moved.node;
        servers.remove(node);
        server.close(); // It may still watch a key.
        if (attempt == MAX_REDIRECTIONS) {
          throw moved;
        }
      }
    }
  }

  @Override
  public NodeAnswer execute(int group, Command command) throws IOException {
    String tag = tags.of(group);
    if (isOutdated) {
      isOutdated = false;
      refresh();
    }
    try {
      return in(
          tag.substring(1, tag.length() - 1),
          server -> new JourneyConnection(server, tags).execute(group, command));
    } catch (Moved | ConnectException notExecuted) {
      isOutdated = true;
      return new NodeAnswer(Step.Type.FAIL, String.valueOf(notExecuted.getMessage()));
    }
  }

  @Override
  public void close() throws IOException {
    for (RedisClient server : servers.values()) {
      server.close();
    }
  }
}
