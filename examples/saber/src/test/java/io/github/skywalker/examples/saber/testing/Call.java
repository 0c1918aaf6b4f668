package io.github.skywalker.examples.saber.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;

/** A request as it is sent, without the checks of ZooKeeper's client. The body may be null. */
public record Call(int type, Record body) {

  public static final Call PING = new Call(OpCode.ping, null);
  public static final Call CLOSE = new Call(OpCode.closeSession, null);
  public static final Call SYNC = new Call(OpCode.sync, new SyncRequest("/"));

  public static Call create(String path, byte[] data) {
    return new Call(OpCode.create, new CreateRequest(path, data, Ids.OPEN_ACL_UNSAFE, 0));
  }

  /** Creates a node on which only one identity has permissions. */
  public static Call createFor(String path, String scheme, String id) {
    List<ACL> acl = List.of(new ACL(ZooDefs.Perms.ALL, new Id(scheme, id)));
    return new Call(OpCode.create, new CreateRequest(path, null, acl, 0));
  }

  public static Call ephemeral(String path) {
    return new Call(
        OpCode.create,
        new CreateRequest(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL.toFlag()));
  }

  public static Call set(String path, byte[] data) {
    return new Call(OpCode.setData, new SetDataRequest(path, data, -1));
  }

  public static Call get(String path) {
    return new Call(OpCode.getData, new GetDataRequest(path, false));
  }

  public static Call watch(String path) {
    return new Call(OpCode.exists, new ExistsRequest(path, true));
  }

  public static Call watchAll(String path) {
    return new Call(
        OpCode.addWatch, new AddWatchRequest(path, ZooDefs.AddWatchModes.persistentRecursive));
  }

  public static Call login(String credentials) {
    return new Call(OpCode.auth, new AuthPacket(0, "digest", credentials.getBytes(UTF_8)));
  }

  public static Call multi(List<Op> parts) {
    return new Call(OpCode.multi, new MultiOperationRecord(parts));
  }
}
