package io.github.skywalker.examples.saber.wire;

import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetACLResponse;
import org.jspecify.annotations.Nullable;

/**
 * The request that gives a node the stat and the ACL that it has in another cluster. It is a {@code
 * setData} below a reserved path, so ZooKeeper's client can send it.
 */
public final class ImportedStat {

  /** The path of the request is this prefix followed by the path of the node. */
  private static final String PREFIX = "/zookeeper/import";

  private ImportedStat() {}

  /**
   * Returns the request. It needs the permission ADMIN on the node and on the root. Send it after
   * the children of the node were created, because each creation changes the stat.
   */
  public static Op op(String path, Stat stat, List<ACL> acl) {
    byte[] data = new Encoder().put(new GetACLResponse(acl, stat)).toArray();
    return Op.setData(path.equals("/") ? PREFIX : PREFIX + path, data, -1);
  }

  /**
   * Returns the path of the node that an import request changes; null if the request is an ordinary
   * {@code setData}.
   */
  public static @Nullable String target(String requestPath) {
    if (requestPath.equals(PREFIX)) {
      return "/";
    }
    return requestPath.startsWith(PREFIX + "/") ? requestPath.substring(PREFIX.length()) : null;
  }

  /** Decodes the data of a request. */
  public static GetACLResponse decode(byte @Nullable [] data) throws RequestException {
    try {
      return new Decoder(data == null ? new byte[0] : data).read(new GetACLResponse());
    } catch (IOException malformed) {
      throw new RequestException(Code.BADARGUMENTS);
    }
  }
}
