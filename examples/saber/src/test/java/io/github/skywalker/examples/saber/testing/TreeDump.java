package io.github.skywalker.examples.saber.testing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Describes a subtree as lines of text. Equal trees give equal lines with every version. */
public final class TreeDump {

  private TreeDump() {}

  /** Returns a line for each node, with its data, its ACL and all fields of its {@link Stat}. */
  public static List<String> of(ZooKeeper client, String path)
      throws KeeperException, InterruptedException {
    Stat stat = new Stat();
    byte[] data = client.getData(path, false, stat);
    List<String> acl =
        client.getACL(path, new Stat()).stream()
            .map(each ->
                each.getId().getScheme() + ":" + each.getId().getId() + ":" + each.getPerms())
            .toList();
    String content = data == null ? "null" : Integer.toHexString(Arrays.hashCode(data));
    List<String> lines = new ArrayList<>();
    lines.add(path + " " + content + " " + acl + " " + stat.toString().strip());
    for (String child : client.getChildren(path, false).stream().sorted().toList()) {
      lines.addAll(of(client, path + "/" + child));
    }
    return lines;
  }
}
