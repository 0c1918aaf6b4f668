package io.github.skywalker.examples.saber.tree;

import static io.github.skywalker.examples.saber.wire.RequestException.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.github.skywalker.examples.saber.wire.ImportedStat;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.jspecify.annotations.Nullable;

/**
 * Changes of the tree that share one zxid and take effect together. Each operation makes its checks
 * in the same order as ZooKeeper, and changes nothing if one fails.
 */
public final class Transaction {

  private static final long MAX_TTL = (1L << 40) - 1;

  /** The limit for imported zxids, so that later transactions cannot overflow the counter. */
  private static final long MAX_IMPORTED_ZXID = 1L << 62;

  /**
   * The limit for the ACL entries that the scheme {@code auth} expands to in one transaction. It
   * limits the growth of checkpoints, which repeat the ACL for each node.
   */
  private static final long MAX_EXPANDED_BYTES = 4 << 20;

  /** One changed node. The type is {@code None} if watches ignore the change. */
  private record Change(EventType type, Znode before, Znode after) {}

  private final Tree tree;
  private final long time;
  private final List<Id> caller;
  private final List<Change> changes = new ArrayList<>(2);

  /** Caches the caller's permissions for each ACL, so that a multi does not repeat a check. */
  private final IdentityHashMap<Acl, Integer> granted = new IdentityHashMap<>(2);

  private long expandedBytes;
  private long zxid;

  /** Begins a transaction for a caller with these identities, at a time in milliseconds. */
  public Transaction(Tree tree, long time, List<Id> caller) {
    this.tree = tree;
    this.time = time;
    this.caller = caller;
    this.zxid = tree.zxid() + 1;
  }

  /** Creates a node. The TTL of the request is negative for modes without one. */
  public Znode create(CreateTTLRequest request, long session) throws RequestException {
    CreateMode mode = CreateMode.fromFlag(request.getFlags(), null);
    check(mode != null, Code.BADARGUMENTS);
    long lifetime = lifetime(mode, request.getTtl(), session);
    String path = request.getPath();
    String parentPath = parentOf(path);
    Acl acl = resolve(request.getAcl());
    Znode parent = access(parentPath, Perms.CREATE);
    if (mode.isSequential()) {
      path += sequenceNumber(parent.creations());
    }
    check(tree.find(valid(path)) == null, Code.NODEEXISTS);
    check(!parent.isEphemeral(), Code.NOCHILDRENFOREPHEMERALS);
    Znode node = Znode.created(path, request.getData(), acl, lifetime, zxid, time);
    tree.checkRoom(node.footprint());
    tree.add(node);
    changes.add(new Change(EventType.NodeCreated, node, node));
    replace(
        EventType.NodeChildrenChanged,
        parent,
        parent.withChildren(parent.creations() + 1, parent.children() + 1, zxid));
    return node;
  }

  private static long lifetime(CreateMode mode, long ttl, long session) throws RequestException {
    check(mode.isTTL() ? ttl > 0 && ttl <= MAX_TTL : ttl < 0, Code.BADARGUMENTS);
    if (mode.isTTL()) {
      return -ttl;
    }
    if (mode.isEphemeral()) {
      return session;
    }
    return mode.isContainer() ? Znode.CONTAINER : Znode.PERSISTENT;
  }

  private static String sequenceNumber(int number) {
    return number < 0
        ? String.format(Locale.ROOT, "%010d", number)
        : Strings.padStart(Integer.toString(number), 10, '0');
  }

  public void delete(String path, int version) throws RequestException {
    check(!Tree.BUILT_IN.contains(path), Code.BADARGUMENTS);
    access(parentOf(path), Perms.DELETE);
    Znode node = tree.find(path);
    if (node == null) {
      throw new RequestException(Code.NONODE);
    }
    compare(node.version(), version);
    check(node.children() == 0, Code.NOTEMPTY);
    remove(path);
  }

  /** Deletes an existing node without children, regardless of permissions. */
  public void remove(String path) {
    Znode node = tree.get(path);
    tree.remove(node);
    changes.add(new Change(EventType.NodeDeleted, node, node));
    Znode parent = tree.get(Tree.parentOf(path));
    replace(
        EventType.NodeChildrenChanged,
        parent,
        parent.withChildren(parent.creations(), parent.children() - 1, zxid));
  }

  public Znode setData(String path, byte @Nullable [] data, int version) throws RequestException {
    String imported = ImportedStat.target(valid(path));
    if (imported != null) {
      return importStat(imported, ImportedStat.decode(data));
    }
    Znode node = access(path, Perms.WRITE);
    compare(node.version(), version);
    return resize(
        EventType.NodeDataChanged, node, node.withData(data, node.version() + 1, zxid, time));
  }

  private Znode importStat(String path, GetACLResponse source) throws RequestException {
    access("/", Perms.ADMIN);
    Znode node = access(path, Perms.ADMIN);
    Znode imported = node.withStat(source.getStat(), resolve(source.getAcl()));
    long newest = Math.max(imported.czxid(), Math.max(imported.mzxid(), imported.pzxid()));
    check(newest < MAX_IMPORTED_ZXID, Code.BADARGUMENTS);
    resize(EventType.None, node, imported);
    zxid = Math.max(zxid, newest + 1);
    return imported;
  }

  /** Sets the list of servers in {@link Tree#CONFIG}. Its version stays -1, as in ZooKeeper. */
  public void setConfig(String servers) {
    Znode node = tree.get(Tree.CONFIG);
    byte[] data = (servers + "version=" + Long.toHexString(zxid)).getBytes(UTF_8);
    replace(EventType.NodeDataChanged, node, node.withData(data, -1, zxid, time));
  }

  public Znode setAcl(String path, List<ACL> entries, int version) throws RequestException {
    valid(path);
    Acl acl = resolve(entries);
    Znode node = access(path, Perms.ADMIN);
    compare(node.aversion(), version);
    return resize(EventType.None, node, node.withAcl(acl, node.aversion() + 1));
  }

  public void checkVersion(String path, int version) throws RequestException {
    compare(access(valid(path), Perms.READ).version(), version);
  }

  /** Undoes all changes so far. */
  public void rollBack() {
    while (!changes.isEmpty()) {
      Change change = changes.remove(changes.size() - 1);
      switch (change.type()) {
        case NodeCreated -> tree.remove(change.after());
        case NodeDeleted -> tree.add(change.before());
        default -> tree.replace(change.before());
      }
    }
    zxid = tree.zxid() + 1;
  }

  /** Ends the transaction, and reports its changes. It takes a zxid even without changes. */
  public void commit(ChangeListener listener) {
    tree.advanceTo(zxid);
    for (Change change : changes) {
      if (change.type() != EventType.None) {
        listener.changed(change.type(), change.after(), zxid);
      }
    }
  }

  private Znode access(String path, int permission) throws RequestException {
    Znode node = tree.find(path);
    if (node == null) {
      throw new RequestException(Code.NONODE);
    }
    int known = granted.getOrDefault(node.acl(), 0);
    if ((known & permission) == 0) {
      check(node.acl().allows(permission, caller), Code.NOAUTH);
      granted.put(node.acl(), known | permission);
    }
    return node;
  }

  private Acl resolve(List<ACL> requested) throws RequestException {
    Acl acl = Acl.resolve(requested, caller);
    expandedBytes += Acl.expandedBytes(requested, caller);
    check(expandedBytes <= MAX_EXPANDED_BYTES, Code.INVALIDACL);
    return acl;
  }

  private Znode resize(EventType type, Znode before, Znode after) throws RequestException {
    tree.checkRoom(after.footprint() - before.footprint());
    return replace(type, before, after);
  }

  private Znode replace(EventType type, Znode before, Znode after) {
    tree.replace(after);
    changes.add(new Change(type, before, after));
    return after;
  }

  private static void compare(int version, int expected) throws RequestException {
    check(expected == -1 || expected == version, Code.BADVERSION);
  }

  private static String parentOf(String path) throws RequestException {
    check(path.indexOf('/') >= 0 && path.indexOf('\0') < 0, Code.BADARGUMENTS);
    return Tree.parentOf(path);
  }

  private static String valid(String path) throws RequestException {
    try {
      PathUtils.validatePath(path);
      return path;
    } catch (IllegalArgumentException invalid) {
      throw new RequestException(Code.BADARGUMENTS);
    }
  }
}
