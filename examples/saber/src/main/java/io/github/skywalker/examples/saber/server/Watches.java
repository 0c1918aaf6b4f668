package io.github.skywalker.examples.saber.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.tree.Znode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;

/**
 * The watches of the clients of this server. Each kind of watch is a bit. Guarded by the monitor of
 * {@code SaberMachine}.
 */
final class Watches {

  static final int DATA = 1;
  static final int CHILDREN = 2;
  static final int PERSISTENT = 4;
  static final int RECURSIVE = 8;
  private static final int ALL = DATA | CHILDREN | PERSISTENT | RECURSIVE;

  /** The approximate memory of a watch, without its path. */
  private static final int WATCH_BYTES = 256;

  /** The limit for the watches of all clients together. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;

  /** The paths that one client watches. */
  private static final class Watched {
    final Set<String> paths = new HashSet<>();
    long bytes;
  }

  private final Map<String, Map<Client, Integer>> kindsByPath = new HashMap<>();
  private final Map<Client, Watched> byClient = new HashMap<>();
  private long bytes;
  private int count;
  private int recursiveCount;

  /** Returns the kind for the mode of an {@code addWatch} request. */
  static int kindOfMode(int mode) throws IOException {
    return switch (mode) {
      case ZooDefs.AddWatchModes.persistent -> PERSISTENT;
      case ZooDefs.AddWatchModes.persistentRecursive -> RECURSIVE;
      default -> throw new IOException("unknown watch mode " + mode);
    };
  }

  /** Returns the kinds for the type in a {@code removeWatches} request. */
  static int kindsOfType(int type) throws IOException {
    return switch (type) {
      case 1 -> CHILDREN;
      case 2 -> DATA;
      case 3 -> ALL;
      case 4 -> PERSISTENT;
      case 5 -> RECURSIVE;
      default -> throw new IOException("unknown watcher type " + type);
    };
  }

  int count() {
    return count;
  }

  WatchReport report() {
    Map<String, List<Long>> byPath = new HashMap<>();
    kindsByPath.forEach((path, watchers) ->
        watchers.forEach((client, kinds) -> {
          Session session = client.session();
          if (kinds != CHILDREN && session != null) {
            byPath.computeIfAbsent(path, first -> new ArrayList<>(1)).add(session.id());
          }
        }));
    return new WatchReport(byPath);
  }

  boolean has(Client client, String path, int kinds) {
    return (kinds(client, path) & kinds) != 0;
  }

  private int kinds(Client client, String path) {
    return kindsByPath.getOrDefault(path, Map.of()).getOrDefault(client, 0);
  }

  void add(Client client, String path, int kind) {
    if (client.isClosed() || has(client, path, kind)) {
      return;
    }
    kindsByPath
        .computeIfAbsent(path, unwatched -> new HashMap<>(2))
        .merge(client, kind, (a, b) -> a | b);
    tally(kind, 1);
    Watched watched = byClient.computeIfAbsent(client, first -> new Watched());
    if (watched.paths.add(path)) {
      watched.bytes += WATCH_BYTES + path.length();
      bytes += WATCH_BYTES + path.length();
    }
    if (bytes > MAX_BYTES) {
      Collections.max(byClient.entrySet(), Comparator.comparingLong(each -> each.getValue().bytes))
          .getKey()
          .expel("watches take a third of the heap, and this client has the largest share");
    }
  }

  void remove(Client client, String path, int kinds) {
    int before = kinds(client, path);
    if ((before & kinds) == 0) {
      return;
    }
    tally(before & kinds, -1);
    Map<Client, Integer> watchers = requireNonNull(kindsByPath.get(path));
    if ((before & ~kinds) != 0) {
      watchers.put(client, before & ~kinds);
      return;
    }
    watchers.remove(client);
    bytes -= WATCH_BYTES + path.length();
    if (watchers.isEmpty()) {
      kindsByPath.remove(path);
    }
    Watched watched = byClient.get(client);
    if (watched != null) {
      watched.paths.remove(path);
      watched.bytes -= WATCH_BYTES + path.length();
    }
  }

  private void tally(int kinds, int sign) {
    count += sign * Integer.bitCount(kinds);
    recursiveCount += sign * Integer.bitCount(kinds & RECURSIVE);
  }

  void removeAll(Client client) {
    Watched watched = byClient.remove(client);
    if (watched != null) {
      watched.paths.forEach(path -> remove(client, path, ALL));
    }
  }

  /** Sends one event to each client that watches the change and may read the node. */
  void fire(EventType type, Znode node, long zxid) {
    if (recursiveCount == 0 && !kindsByPath.containsKey(node.path())) {
      return;
    }
    int kinds =
        switch (type) {
          case NodeChildrenChanged -> CHILDREN | PERSISTENT;
          case NodeDeleted -> ALL;
          default -> DATA | PERSISTENT | RECURSIVE;
        };
    Set<Client> receivers = new HashSet<>();
    String path = node.path();
    collect(path, kinds, receivers);
    while (recursiveCount > 0 && (kinds & RECURSIVE) != 0 && !path.equals("/")) {
      path = Tree.parentOf(path);
      collect(path, RECURSIVE, receivers);
    }
    for (Client client : receivers) {
      remove(client, node.path(), kinds & (DATA | CHILDREN));
      if (node.acl().allows(Perms.READ, client.identities())) {
        client.sendEvent(type, node.path(), zxid);
      }
    }
  }

  private void collect(String path, int wanted, Set<Client> receivers) {
    Map<Client, Integer> watchers = kindsByPath.get(path);
    if (watchers != null) {
      watchers.forEach((client, kinds) -> {
        if ((kinds & wanted) != 0) {
          receivers.add(client);
        }
      });
    }
  }
}
