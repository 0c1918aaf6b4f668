package io.github.skywalker.examples.saber.tree;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.saber.wire.RequestException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/**
 * All nodes, with indexes by path, parent and session. The nodes are immutable and lie in one
 * array, so a snapshot is a copy of this array. {@link Transaction} makes the changes.
 */
public final class Tree {

  public static final String CONFIG = "/zookeeper/config";

  /** The nodes that always exist. */
  static final List<String> BUILT_IN = List.of("/", "/zookeeper", "/zookeeper/quota", CONFIG);

  /** The position of a node in the array, and in the linked list of its siblings. */
  private static final class Position {
    int index;
    int descendants;
    @Nullable Position parent;
    @Nullable Position firstChild;
    @Nullable Position previous;
    @Nullable Position next;
  }

  private final List<Znode> nodes = new ArrayList<>();
  private final Map<String, Position> positions = new HashMap<>();
  private final Map<Long, SortedSet<String>> ephemerals = new HashMap<>();
  private final SortedSet<String> expirable = new TreeSet<>();
  private long bytes;
  private long footprint;
  private long limit = Long.MAX_VALUE;
  private long zxid;

  /** Creates a tree with the built-in nodes, which have the same stats as in ZooKeeper. */
  public Tree() {
    for (String path : BUILT_IN) {
      Znode node = Znode.created(path, new byte[0], Acl.OPEN, Znode.PERSISTENT, 0, 0);
      add(
          switch (path) {
            case "/" -> node.withChildren(0, 1, 0);
            case "/zookeeper" -> node.withChildren(0, 2, 0);
            case CONFIG -> node.withAcl(Acl.READ_ONLY, -1);
            default -> node;
          });
    }
  }

  /** Returns the path before the last slash, or the root. */
  public static String parentOf(String path) {
    int slash = path.lastIndexOf('/');
    return slash <= 0 ? "/" : path.substring(0, slash);
  }

  /** The id of the last transaction. */
  public long zxid() {
    return zxid;
  }

  void advanceTo(long newZxid) {
    zxid = newZxid;
  }

  public int size() {
    return nodes.size();
  }

  /** The total length of all paths and data. */
  public long bytes() {
    return bytes;
  }

  /** An estimate of the bytes that all nodes take in the heap. It is the same on all servers. */
  public long footprint() {
    return footprint;
  }

  /** The footprint beyond which writes that enlarge the tree are refused. */
  public long limit() {
    return limit;
  }

  public void setLimit(long maxFootprint) {
    limit = maxFootprint;
  }

  /** Refuses a growth that would exceed the limit. */
  void checkRoom(long growth) throws RequestException {
    RequestException.check(growth <= 0 || growth <= limit - footprint, Code.QUOTAEXCEEDED);
  }

  public @Nullable Znode find(String path) {
    Position position = positions.get(path);
    return position == null ? null : nodes.get(position.index);
  }

  /** Returns a node on which the caller has one of the permissions. */
  public Znode access(String path, int permissions, List<Id> caller) throws RequestException {
    Znode node = find(path);
    if (node == null) {
      throw new RequestException(Code.NONODE);
    }
    RequestException.check(node.acl().allows(permissions, caller), Code.NOAUTH);
    return node;
  }

  Znode get(String path) {
    return nodes.get(position(path).index);
  }

  private Position position(String path) {
    return requireNonNull(positions.get(path), path);
  }

  /** Returns the names of the children, in no particular order. */
  public List<String> children(Znode parent) {
    List<String> names = new ArrayList<>(parent.children());
    int start = parent.path().equals("/") ? 1 : parent.path().length() + 1;
    for (Position child = position(parent.path()).firstChild; child != null; child = child.next) {
      names.add(nodes.get(child.index).path().substring(start));
    }
    return names;
  }

  public int descendants(Znode node) {
    return position(node.path()).descendants;
  }

  /** Returns the sorted paths of the ephemeral nodes of a session. */
  public List<String> ephemerals(long session) {
    return List.copyOf(ephemerals.getOrDefault(session, Collections.emptySortedSet()));
  }

  public int ephemeralCount() {
    return ephemerals.values().stream().mapToInt(Set::size).sum();
  }

  /** Returns up to {@code count} paths of containers and TTL nodes that are due for deletion. */
  public List<String> expired(long time, int count) {
    return expirable.stream().filter(path -> get(path).hasExpired(time)).limit(count).toList();
  }

  void add(Znode node) {
    link(node, append(node));
  }

  private Position append(Znode node) {
    Position position = new Position();
    position.index = nodes.size();
    nodes.add(node);
    positions.put(node.path(), position);
    if (node.isEphemeral()) {
      ephemerals.computeIfAbsent(node.lifetime(), session -> new TreeSet<>()).add(node.path());
    }
    enter(node);
    return position;
  }

  private void link(Znode node, Position position) {
    if (node.path().equals("/")) {
      return;
    }
    Position parent = position(parentOf(node.path()));
    position.parent = parent;
    position.next = parent.firstChild;
    if (position.next != null) {
      position.next.previous = position;
    }
    parent.firstChild = position;
    countInAncestors(position, 1 + position.descendants);
  }

  private static void countInAncestors(Position position, int difference) {
    for (Position above = position.parent; above != null; above = above.parent) {
      above.descendants += difference;
    }
  }

  void replace(Znode node) {
    leave(nodes.set(position(node.path()).index, node));
    enter(node);
  }

  /** Removes a node without children. The last node of the array takes its place. */
  void remove(Znode node) {
    Position position = requireNonNull(positions.remove(node.path()));
    Znode last = nodes.remove(nodes.size() - 1);
    if (position.index < nodes.size()) {
      nodes.set(position.index, last);
      position(last.path()).index = position.index;
    }
    if (position.previous == null) {
      requireNonNull(position.parent).firstChild = position.next;
    } else {
      position.previous.next = position.next;
    }
    if (position.next != null) {
      position.next.previous = position.previous;
    }
    countInAncestors(position, -1);
    if (node.isEphemeral()) {
      Set<String> owned = requireNonNull(ephemerals.get(node.lifetime()));
      owned.remove(node.path());
      if (owned.isEmpty()) {
        ephemerals.remove(node.lifetime());
      }
    }
    leave(node);
  }

  private void enter(Znode version) {
    bytes += version.path().length() + version.dataLength();
    footprint += version.footprint();
    if (version.canExpire()) {
      expirable.add(version.path());
    }
  }

  private void leave(Znode version) {
    bytes -= version.path().length() + version.dataLength();
    footprint -= version.footprint();
    if (version.canExpire()) {
      expirable.remove(version.path());
    }
  }

  /** Returns all nodes. Later changes do not affect the list. */
  public List<Znode> snapshot() {
    return new ArrayList<>(nodes);
  }

  /** Removes all nodes, so that their memory is free while a snapshot is read. */
  public void clear() {
    nodes.clear();
    positions.clear();
    ephemerals.clear();
    expirable.clear();
    bytes = 0;
    footprint = 0;
  }

  /** Replaces all nodes by those of a snapshot, in which children may precede their parents. */
  public void load(List<Znode> snapshot, long lastZxid) {
    clear();
    snapshot.forEach(this::append);
    snapshot.forEach(node -> link(node, position(node.path())));
    zxid = lastZxid;
  }
}
