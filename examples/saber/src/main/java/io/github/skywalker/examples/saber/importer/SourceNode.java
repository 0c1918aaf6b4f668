package io.github.skywalker.examples.saber.importer;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * A node to import. For a running source, its fields are set by the event thread of the client, and
 * read after {@link Requests#await}.
 */
class SourceNode {

  private static final Set<String> SCHEMES = Set.of("world", "digest", "ip", "sasl", "x509");

  final String path;
  byte @Nullable [] data;
  Stat stat = new Stat();
  List<ACL> acl = List.of();
  CreateMode mode = CreateMode.PERSISTENT;

  /** The time to live in milliseconds, if the mode has one. */
  long ttl = -1;

  SourceNode(String path) {
    this.path = path;
  }

  String childPath(String name) {
    return path.equals("/") ? "/" + name : path + "/" + name;
  }

  /** Whether the target may delete the node at any time after its creation. */
  boolean canExpire() {
    return mode != CreateMode.PERSISTENT;
  }

  /** Fails unless the ACL can be copied exactly. */
  void checkAcl() throws IOException {
    for (ACL entry : acl) {
      Id id = entry.getId();
      if (!SCHEMES.contains(id.getScheme())) {
        throw new IOException(
            "The ACL of "
                + path
                + " has the scheme "
                + id.getScheme()
                + ". Change it to world, digest, ip, sasl or x509.");
      }
      // ZooKeeper returns "x" for a hidden digest. Copying that would lock the user out.
      if (id.getScheme().equals("digest") && id.getId().endsWith(":x")) {
        throw new IOException(
            "The source hides the ACL of "
                + path
                + ". Give credentials with the permission ADMIN in --from-auth-file.");
      }
    }
  }
}
