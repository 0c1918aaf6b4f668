package io.github.skywalker.examples.saber.tree;

import com.google.common.base.CharMatcher;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * One version of a node. Immutable, including its data. Most fields are those of {@link Stat}.
 *
 * @param lifetime {@link #PERSISTENT}, {@link #CONTAINER}, the id of the session of an ephemeral
 *     node (positive), or the negated time to live in milliseconds
 * @param creations the number of children that were ever created: the next sequence number
 * @param children the present number of children
 */
public record Znode(
    String path,
    byte @Nullable [] data,
    Acl acl,
    long lifetime,
    long czxid,
    long mzxid,
    long pzxid,
    long ctime,
    long mtime,
    int version,
    int aversion,
    int creations,
    int children) {

  static final long PERSISTENT = 0;
  static final long CONTAINER = Long.MIN_VALUE;

  /**
   * The bytes that a node counts besides its data and its path. A path that is not ASCII counts
   * twice.
   */
  private static final int NODE_BYTES = 260;

  /**
   * The bytes that an entry counts besides twice the length of its id. The open ACL counts nothing.
   */
  private static final int ACL_ENTRY_BYTES = 160;

  /** The further bytes of a node that is not a plain persistent one. */
  private static final int INDEX_BYTES = 40;

  /** Longer data counts twice. */
  private static final int LARGE_DATA = 128 << 10;

  static Znode created(
      String path, byte @Nullable [] data, Acl acl, long lifetime, long zxid, long time) {
    return new Znode(path, data, acl, lifetime, zxid, zxid, zxid, time, time, 0, 0, 0, 0);
  }

  public Znode withData(byte @Nullable [] newData, int newVersion, long zxid, long time) {
    return new Znode(
        path,
        newData,
        acl,
        lifetime,
        czxid,
        zxid,
        pzxid,
        ctime,
        time,
        newVersion,
        aversion,
        creations,
        children);
  }

  Znode withAcl(Acl newAcl, int newAversion) {
    return new Znode(
        path,
        data,
        newAcl,
        lifetime,
        czxid,
        mzxid,
        pzxid,
        ctime,
        mtime,
        version,
        newAversion,
        creations,
        children);
  }

  Znode withChildren(int newCreations, int newChildren, long zxid) {
    return new Znode(
        path,
        data,
        acl,
        lifetime,
        czxid,
        mzxid,
        zxid,
        ctime,
        mtime,
        version,
        aversion,
        newCreations,
        newChildren);
  }

  Znode withStat(Stat stat, Acl newAcl) {
    int created = (stat.getCversion() + stat.getNumChildren()) >>> 1;
    return new Znode(
        path,
        data,
        newAcl,
        lifetime,
        stat.getCzxid(),
        stat.getMzxid(),
        stat.getPzxid(),
        stat.getCtime(),
        stat.getMtime(),
        stat.getVersion(),
        stat.getAversion(),
        Math.max(creations, created),
        children);
  }

  public Stat stat() {
    int deletions = creations - children;
    return new Stat(
        czxid,
        mzxid,
        ctime,
        mtime,
        version,
        creations + deletions,
        aversion,
        isEphemeral() ? lifetime : 0,
        dataLength(),
        children,
        pzxid);
  }

  public int dataLength() {
    return data == null ? 0 : data.length;
  }

  /**
   * Returns an estimate of the bytes that the node takes in the heap, with its indexes. All servers
   * compute the same number, so a change of the formula needs a new format.
   */
  long footprint() {
    // A collector with regions may need twice the length for a large array.
    long bytes = NODE_BYTES + path.length() + dataLength() * (dataLength() > LARGE_DATA ? 2L : 1L);
    if (!CharMatcher.ascii().matchesAllOf(path)) {
      bytes += path.length();
    }
    if (!acl.equals(Acl.OPEN)) {
      for (ACL entry : acl.entries()) {
        bytes += ACL_ENTRY_BYTES + 2L * entry.getId().getId().length();
      }
    }
    return lifetime == PERSISTENT ? bytes : bytes + INDEX_BYTES;
  }

  boolean isEphemeral() {
    return lifetime > 0;
  }

  /** Whether this is a container that has lost its last child, or a TTL node without children. */
  boolean canExpire() {
    return children == 0 && (lifetime == CONTAINER ? creations != 0 : lifetime < 0);
  }

  boolean hasExpired(long time) {
    return canExpire() && (lifetime == CONTAINER || time - mtime > -lifetime);
  }

  /** Writes the node for a checkpoint. */
  public void writeTo(Encoder out) {
    out.putString(path).putBuffer(data);
    List<ACL> entries = acl.equals(Acl.OPEN) ? List.of() : acl.entries();
    out.putInt(entries.size());
    entries.forEach(out::put);
    out.putLong(lifetime).putLong(czxid).putLong(mzxid).putLong(pzxid);
    out.putLong(ctime).putLong(mtime);
    out.putInt(version).putInt(aversion).putInt(creations).putInt(children);
  }

  /** Reads a node that {@link #writeTo} has written. */
  public static Znode readFrom(Decoder in) throws IOException {
    String path = in.readString("path");
    byte[] data = in.readBuffer("data");
    List<ACL> entries = new ArrayList<>();
    for (int left = in.readInt("entries"); left > 0; left--) {
      entries.add(in.read(new ACL()));
    }
    return new Znode(
        path,
        data,
        entries.isEmpty() ? Acl.OPEN : Acl.of(entries),
        in.readLong("lifetime"),
        in.readLong("czxid"),
        in.readLong("mzxid"),
        in.readLong("pzxid"),
        in.readLong("ctime"),
        in.readLong("mtime"),
        in.readInt("version"),
        in.readInt("aversion"),
        in.readInt("creations"),
        in.readInt("children"));
  }
}
