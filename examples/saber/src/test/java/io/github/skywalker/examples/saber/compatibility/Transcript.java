package io.github.skywalker.examples.saber.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.wire.Decoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/** The frames that a server has sent, as text without the parts that may differ between servers. */
final class Transcript {

  private static final Pattern ZXID = Pattern.compile("@(\\d+)");

  private final List<String> lines = new ArrayList<>();
  private final SortedSet<Long> zxids = new TreeSet<>();
  private final List<Long> sessions = new ArrayList<>(List.of(0L));

  void addSession(ConnectResponse session) {
    sessions.add(session.getSessionId());
    lines.add("session " + sessions.indexOf(session.getSessionId()) + " " + session.getTimeOut());
  }

  /**
   * Records the events up to the reply to a call, and that reply. Returns the zxid of the reply.
   */
  long receive(RawClient client, Call call, boolean sortEvents) throws IOException {
    List<String> events = new ArrayList<>();
    RawClient.Reply reply = client.receive();
    for (; reply.isEvent(); reply = client.receive()) {
      WatcherEvent event = reply.body().read(new WatcherEvent());
      events.add(
          EventType.fromInt(event.getType())
              + " "
              + event.getState()
              + " "
              + event.getPath()
              + zxid(reply.header().getZxid()));
    }
    lines.addAll(sortEvents ? sorted(events) : events);
    String body = reply.code() == Code.OK ? body(call.type(), reply.body()) : "";
    assertFalse(reply.code() == Code.OK && reply.body().hasMore(), "bytes remain after " + body);
    lines.add(
        request(call)
            + " -> "
            + reply.header().getXid()
            + " "
            + reply.code()
            + zxid(reply.header().getZxid())
            + " "
            + body);
    return reply.header().getZxid();
  }

  private static String request(Call call) {
    if (call.body() instanceof MultiOperationRecord parts) {
      return "multi "
          + StreamSupport.stream(parts.spliterator(), false)
              .map(op -> request(new Call(op.getType(), op.toRequestRecord())))
              .toList();
    }
    String text = String.valueOf(call.body()).strip();
    boolean hasZxid = call.type() == OpCode.setWatches || call.type() == OpCode.setWatches2;
    return call.type() + " " + (hasZxid ? text.substring(text.indexOf(',')) : text);
  }

  private String body(int type, Decoder in) throws IOException {
    return switch (type) {
      case OpCode.create, OpCode.sync -> in.readString("path");
      case OpCode.create2, OpCode.createContainer, OpCode.createTTL ->
          in.readString("path") + stat(in);
      case OpCode.exists, OpCode.setData, OpCode.setACL -> stat(in);
      case OpCode.getData -> Arrays.toString(in.readBuffer("data")) + stat(in);
      case OpCode.getChildren, OpCode.getEphemerals ->
          sorted(in.read(new GetChildrenResponse()).getChildren()).toString();
      case OpCode.getChildren2 -> body(OpCode.getChildren, in) + stat(in);
      case OpCode.getAllChildrenNumber, OpCode.addWatch, OpCode.error ->
          Integer.toString(in.readInt("number"));
      case OpCode.whoAmI -> sorted(in.read(new WhoAmIResponse()).getClientInfo()).toString();
      case OpCode.getACL -> {
        GetACLResponse response = in.read(new GetACLResponse());
        yield sorted(response.getAcl()) + stat(response.getStat());
      }
      case OpCode.multi, OpCode.multiRead -> {
        MultiHeader part = in.read(new MultiHeader());
        yield part.toString().strip()
            + (part.getDone() ? "" : " " + body(part.getType(), in) + "; " + body(type, in));
      }
      default -> "";
    };
  }

  private static List<String> sorted(List<?> values) {
    return values.stream().map(value -> value.toString().strip()).sorted().toList();
  }

  private String stat(Decoder in) throws IOException {
    return stat(in.read(new Stat()));
  }

  private String stat(Stat stat) {
    return zxid(stat.getCzxid())
        + zxid(stat.getMzxid())
        + zxid(stat.getPzxid())
        + List.of(
            stat.getVersion(),
            stat.getCversion(),
            stat.getAversion(),
            sessions.indexOf(stat.getEphemeralOwner()),
            stat.getDataLength(),
            stat.getNumChildren());
  }

  private String zxid(long zxid) {
    if (zxid <= 0) {
      return " " + zxid;
    }
    zxids.add(zxid);
    return " @" + zxid;
  }

  /** Returns the lines, with each zxid replaced by its rank among all zxids. */
  List<String> lines() {
    List<Long> order = List.copyOf(zxids);
    return lines.stream()
        .map(line ->
            ZXID.matcher(line)
                .replaceAll(
                    found -> "@" + Collections.binarySearch(order, Long.valueOf(found.group(1)))))
        .toList();
  }
}
