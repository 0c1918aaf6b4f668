package io.github.skywalker.examples.saber.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.tree.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.CreateOptions;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;

/** Generates valid and invalid requests on few paths, so that they often affect each other. */
final class CallGenerator {

  static final List<String> USERS = List.of("ann:secret", "bob:word");

  private final Random random;
  private final String root;

  CallGenerator(Random random, String root) {
    this.random = random;
    this.root = root;
  }

  Call next() {
    return switch (random.nextInt(28)) {
      case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 -> {
        Op op = write();
        yield new Call(op.getType(), op.toRequestRecord());
      }
      case 10, 11, 12 ->
          Call.multi(some(() -> random.nextInt(4) == 0 ? Op.check(path(), version()) : write()));
      case 13 ->
          new Call(
              OpCode.multiRead,
              new MultiOperationRecord(
                  some(() -> oneOf(Op.getData(path()), Op.getChildren(path())))));
      case 14, 15 -> new Call(OpCode.exists, new ExistsRequest(path(), random.nextBoolean()));
      case 16 -> new Call(OpCode.getData, new GetDataRequest(path(), random.nextBoolean()));
      case 17, 18 ->
          new Call(
              oneOf(OpCode.getChildren, OpCode.getChildren2),
              new GetChildrenRequest(path(), random.nextBoolean()));
      case 19 -> new Call(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path()));
      case 20 -> new Call(OpCode.getEphemerals, new GetEphemeralsRequest(oneOf("/", "", path())));
      case 21 -> new Call(OpCode.getACL, new GetACLRequest(path()));
      case 22 -> new Call(OpCode.setACL, new SetACLRequest(path(), acl(), version()));
      case 23 ->
          new Call(
              OpCode.addWatch,
              new AddWatchRequest(oneOf(path(), path(), root), oneOf(0, 0, 1, 1, 7)));
      case 24, 25 ->
          new Call(
              oneOf(OpCode.removeWatches, OpCode.checkWatches),
              new RemoveWatchesRequest(path(), random.nextInt(6)));
      case 26 ->
          oneOf(
              new Call(OpCode.whoAmI, null),
              // ZooKeeper returns the path, with a character above U+FFFF as invalid UTF-8.
              new Call(OpCode.sync, new SyncRequest(path().replace("\uD83D\uDE00", ""))),
              Call.PING);
      default ->
          oneOf(
              new Call(
                  OpCode.createTTL,
                  new CreateTTLRequest(path(), data(), acl(), 5, oneOf(0L, -1L, 1L << 40))),
              new Call(OpCode.create, new CreateRequest(path(), data(), acl(), oneOf(5, 99))),
              new Call(
                  OpCode.delete,
                  new DeleteRequest(oneOf("/", "/zookeeper", "/zookeeper/config"), -1)),
              new Call(oneOf(OpCode.setData, OpCode.getData), new SyncRequest(path())));
    };
  }

  /** Returns a request that sets watches again, for the last zxid that the client has seen. */
  LongFunction<Call> watches() {
    List<List<String>> paths = Stream.generate(() -> some(this::validPath)).limit(5).toList();
    return random.nextBoolean()
        ? zxid ->
            new Call(
                OpCode.setWatches, new SetWatches(zxid, paths.get(0), paths.get(1), paths.get(2)))
        : zxid ->
            new Call(
                OpCode.setWatches2,
                new SetWatches2(
                    zxid, paths.get(0), paths.get(1), paths.get(2), paths.get(3), paths.get(4)));
  }

  private Op write() {
    CreateMode mode = oneOf(CreateMode.PERSISTENT, oneOf(CreateMode.values()));
    long ttl = mode.isTTL() ? 3_600_000 : -1;
    return switch (random.nextInt(4)) {
      case 0 -> Op.create(path(), data(), acl(), mode, ttl);
      case 1 ->
          Op.create(path(), data(), CreateOptions.newBuilder(acl(), mode).withTtl(ttl).build());
      case 2 -> Op.delete(path(), version());
      default -> Op.setData(path(), data(), version());
    };
  }

  private String path() {
    String path = validPath();
    return random.nextInt(15) > 0
        ? path
        : oneOf(
            "relative",
            "a/b",
            path + "/",
            path + "//a",
            path + "/.",
            path + "/..",
            path + "\0",
            path + "\u0001",
            path + "\uD83D\uDE00");
  }

  private String validPath() {
    return root
        + Stream.generate(() -> oneOf("/a", "/a", "/b", "/ü"))
            .limit(oneOf(1, 1, 1, 2, 2, 3))
            .collect(Collectors.joining());
  }

  private int version() {
    return oneOf(-1, -1, -1, 0, 0, 1);
  }

  private byte[] data() {
    return oneOf(null, new byte[0], Long.toString(random.nextLong()).getBytes(UTF_8));
  }

  private List<ACL> acl() {
    return random.nextInt(3) > 0
        ? Ids.OPEN_ACL_UNSAFE
        : some(() -> new ACL(oneOf(Perms.ALL, random.nextInt(32)), identity()));
  }

  private Id identity() {
    if (random.nextInt(10) == 0) {
      return oneOf(
          new Id("world", "me"),
          new Id("digest", "ann"),
          new Id("ip", "host"),
          new Id("ip", "127.0.0.1/33"),
          new Id("super", ""),
          new Id("other", "x"));
    }
    return oneOf(
        Ids.ANYONE_ID_UNSAFE,
        Ids.AUTH_IDS,
        Acl.user(USERS.get(random.nextInt(2)).getBytes(UTF_8)),
        new Id("ip", oneOf("127.0.0.1", "127.0.0.2", "127.64.0.0/9", "127.64.0.0/10", "::1")));
  }

  private <T> List<T> some(Supplier<T> element) {
    return Stream.generate(element)
        .limit(random.nextInt(4))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
