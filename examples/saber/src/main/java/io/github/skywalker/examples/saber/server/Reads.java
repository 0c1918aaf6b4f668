package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.MultiReply;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of a client that change no replicated state. Guarded by the monitor of
 * {@code SaberMachine}.
 */
final class Reads {

  /** The limit for the reply to a {@code multiRead}, which can name a large node many times. */
  private static final int MAX_REPLY_BYTES = 16 << 20;

  /** The assumed size of a reply whose size is expensive to compute. */
  private static final int LARGE_REPLY_BYTES = 1 << 20;

  /** The assumed size of a name or an ACL entry in a reply. */
  private static final int NAME_BYTES = 128;

  private final Shared server;
  private final Tree tree;
  private final Watches watches;
  private final Client client;

  Reads(Shared server, Client client) {
    this.server = server;
    this.tree = server.machine().tree();
    this.watches = server.clients().watches();
    this.client = client;
  }

  static boolean answers(int type) {
    return switch (type) {
      case OpCode.ping,
          OpCode.sync,
          OpCode.exists,
          OpCode.getData,
          OpCode.getACL,
          OpCode.getChildren,
          OpCode.getChildren2,
          OpCode.getAllChildrenNumber,
          OpCode.getEphemerals,
          OpCode.multiRead,
          OpCode.whoAmI,
          OpCode.setWatches,
          OpCode.setWatches2,
          OpCode.addWatch,
          OpCode.checkWatches,
          OpCode.removeWatches ->
          true;
      default -> false;
    };
  }

  /** Estimates the size of the reply in the present state. */
  long replyBytes(Request request) {
    return switch (request.type()) {
      case OpCode.getData -> measure(request, Znode::dataLength);
      case OpCode.getChildren, OpCode.getChildren2 ->
          NAME_BYTES * (measure(request, Znode::children) + client.openRequests());
      case OpCode.getACL -> NAME_BYTES * measure(request, node -> node.acl().entries().size());
      case OpCode.multiRead, OpCode.getEphemerals, OpCode.whoAmI -> LARGE_REPLY_BYTES;
      default -> 0;
    };
  }

  private long measure(Request request, ToIntFunction<Znode> size) {
    try {
      Znode node = tree.find(request.body().readString("path"));
      return node == null ? 0 : size.applyAsInt(node);
    } catch (IOException malformed) {
      return 0; // The reply is an error code.
    }
  }

  /** Returns the body of the reply, if the reply has one. */
  @Nullable Record answer(Request request) throws RequestException {
    try {
      return answer(request.type(), request.body());
    } catch (IOException malformed) {
      throw new RequestException(Code.MARSHALLINGERROR);
    }
  }

  private @Nullable Record answer(int type, Decoder in) throws IOException, RequestException {
    return switch (type) {
      case OpCode.ping -> null;
      case OpCode.sync -> new SyncResponse(in.read(new SyncRequest()).getPath());
      case OpCode.exists -> exists(in.read(new ExistsRequest()));
      case OpCode.getData -> {
        GetDataRequest get = in.read(new GetDataRequest());
        yield data(watched(get.getPath(), get.getWatch(), Watches.DATA));
      }
      case OpCode.getChildren, OpCode.getChildren2 -> {
        GetChildrenRequest get = in.read(new GetChildrenRequest());
        Znode node = watched(get.getPath(), get.getWatch(), Watches.CHILDREN);
        yield type == OpCode.getChildren
            ? new GetChildrenResponse(tree.children(node))
            : new GetChildren2Response(tree.children(node), node.stat());
      }
      case OpCode.getAllChildrenNumber ->
          new GetAllChildrenNumberResponse(
              tree.descendants(readable(in.read(new GetAllChildrenNumberRequest()).getPath())));
      case OpCode.getACL -> {
        Znode node = access(in.read(new GetACLRequest()).getPath(), Perms.READ | Perms.ADMIN);
        yield new GetACLResponse(node.acl().shownTo(client.identities()), node.stat());
      }
      case OpCode.getEphemerals -> ephemerals(in.read(new GetEphemeralsRequest()).getPrefixPath());
      case OpCode.multiRead -> multiRead(in);
      case OpCode.whoAmI ->
          new WhoAmIResponse(
              client.identities().stream()
                  .filter(client.authentication()::isShown)
                  .map(id -> new ClientInfo(id.getScheme(), Acl.nameOf(id)))
                  .toList());
      case OpCode.reconfig -> data(readable(Tree.CONFIG));
      default -> changeWatches(type, in);
    };
  }

  private Znode readable(String path) throws RequestException {
    return access(path, Perms.READ);
  }

  private Znode access(String path, int permissions) throws RequestException {
    Znode node = tree.access(path.isEmpty() ? "/" : path, permissions, client.identities());
    return path.equals(Tree.CONFIG) ? ConfigView.of(node, server) : node;
  }

  private Znode watched(String path, boolean watch, int kind) throws RequestException {
    Znode node = readable(path);
    if (watch) {
      watches.add(client, node.path(), kind);
    }
    return node;
  }

  private static GetDataResponse data(Znode node) {
    return new GetDataResponse(node.data(), node.stat());
  }

  private ExistsResponse exists(ExistsRequest request) throws RequestException {
    String path = request.getPath();
    RequestException.check(path.indexOf('\0') < 0, Code.BADARGUMENTS);
    if (request.getWatch() && tree.find(path) == null) {
      watches.add(client, path, Watches.DATA);
    }
    return new ExistsResponse(watched(path, request.getWatch(), Watches.DATA).stat());
  }

  private GetEphemeralsResponse ephemerals(String prefix) {
    Session session = client.session();
    List<String> all = session == null ? List.of() : tree.ephemerals(session.id());
    return new GetEphemeralsResponse(
        all.stream().filter(path -> prefix.isBlank() || path.startsWith(prefix)).toList());
  }

  private MultiReply multiRead(Decoder in) throws IOException {
    MultiReply reply = new MultiReply();
    MultiHeader header = new MultiHeader();
    long bytes = 0;
    while (!in.read(header).getDone()) {
      int type = header.getType();
      if (type != OpCode.getData && type != OpCode.getChildren) {
        throw new IOException("a multiRead cannot contain operation " + type);
      }
      try {
        // Both requests have the same fields. ZooKeeper ignores their watch flags.
        Znode node = readable(in.read(new GetDataRequest()).getPath());
        if (type == OpCode.getData) {
          bytes += node.dataLength();
          reply.add(type, data(node));
        } else {
          List<String> names = tree.children(node);
          bytes += names.stream().mapToLong(name -> 32 + name.length()).sum();
          reply.add(type, new GetChildrenResponse(names));
        }
      } catch (RequestException failure) {
        reply.addError(failure.code());
      }
      if (bytes > MAX_REPLY_BYTES) {
        throw new IOException("the reply is too large");
      }
    }
    return reply;
  }

  private @Nullable Record changeWatches(int type, Decoder in)
      throws IOException, RequestException {
    switch (type) {
      case OpCode.addWatch -> {
        AddWatchRequest add = in.read(new AddWatchRequest());
        watches.add(client, add.getPath(), Watches.kindOfMode(add.getMode()));
        return new ErrorResponse(0);
      }
      case OpCode.checkWatches, OpCode.removeWatches -> {
        RemoveWatchesRequest request = in.read(new RemoveWatchesRequest());
        int kinds = Watches.kindsOfType(request.getType());
        RequestException.check(watches.has(client, request.getPath(), kinds), Code.NOWATCHER);
        if (type == OpCode.removeWatches) {
          watches.remove(client, request.getPath(), kinds);
        }
      }
      case OpCode.setWatches -> {
        SetWatches set = in.read(new SetWatches());
        resume(
            new SetWatches2(
                set.getRelativeZxid(),
                set.getDataWatches(),
                set.getExistWatches(),
                set.getChildWatches(),
                List.of(),
                List.of()));
      }
      case OpCode.setWatches2 -> resume(in.read(new SetWatches2()));
      default -> throw new RequestException(Code.UNIMPLEMENTED);
    }
    return null;
  }

  /** Sets the watches of an earlier connection again, or sends the events that they have missed. */
  private void resume(SetWatches2 set) {
    long seen = set.getRelativeZxid();
    for (String path : set.getDataWatches()) {
      resume(path, Watches.DATA, EventType.NodeDataChanged, node -> node.mzxid() > seen);
    }
    for (String path : set.getExistWatches()) {
      resume(path, Watches.DATA, EventType.NodeCreated, node -> true);
    }
    for (String path : set.getChildWatches()) {
      resume(path, Watches.CHILDREN, EventType.NodeChildrenChanged, node -> node.pzxid() > seen);
    }
    set.getPersistentWatches().forEach(path -> watches.add(client, path, Watches.PERSISTENT));
    set.getPersistentRecursiveWatches()
        .forEach(path -> watches.add(client, path, Watches.RECURSIVE));
  }

  private void resume(String path, int kind, EventType awaited, Predicate<Znode> hasHappened) {
    Znode node = tree.find(path);
    if (node == null && awaited != EventType.NodeCreated) {
      client.sendEvent(EventType.NodeDeleted, path, WatchedEvent.NO_ZXID);
    } else if (node == null || !hasHappened.test(node)) {
      watches.add(client, path, kind);
    } else if (node.acl().allows(Perms.READ, client.identities())) {
      client.sendEvent(awaited, path, WatchedEvent.NO_ZXID);
    }
  }
}
