package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.machine.Session;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.jspecify.annotations.Nullable;

/**
 * Counts the frames and latencies of one connection, or of all. Guarded by the monitor of {@code
 * SaberMachine}.
 */
final class Traffic {

  private final @Nullable Traffic total;
  private final long since = System.currentTimeMillis();
  private final Durations latency = new Durations();
  private long received;
  private long sent;
  private int openSyncs;
  private int lastType = OpCode.createSession;
  private int lastXid;
  private long lastZxid;
  private long lastReply;
  private long lastMicros;

  // Only in the total.
  private final Durations reads = new Durations();
  private final Durations writes = new Durations();
  private long receivedBytes;
  private long connects;
  private long resumes;
  private long rejections;
  private long drops;

  /** Creates counters that also add to a total, if one is given. */
  Traffic(@Nullable Traffic total) {
    this.total = total;
  }

  /** Counts a frame. The first one of a connection has no type. */
  void countRequest(Request request, boolean isFirst) {
    received++;
    openSyncs += !isFirst && request.type() == OpCode.sync ? 1 : 0;
    if (total != null) {
      total.received++;
      total.receivedBytes += Integer.BYTES + request.frame().length;
      total.connects += isFirst ? 1 : 0;
    }
  }

  void countFrame() {
    sent++;
    if (total != null) {
      total.countFrame();
    }
  }

  void countReply(Request request, long zxid) {
    lastReply = System.nanoTime();
    lastMicros = (lastReply - request.arrival()) / 1000;
    lastType = request.type();
    lastXid = request.xid() < 0 ? lastXid : request.xid();
    lastZxid = zxid;
    openSyncs -= lastType == OpCode.sync ? 1 : 0;
    latency.add(lastMicros);
    if (total != null) {
      total.latency.add(lastMicros);
      (isWrite(lastType) ? total.writes : total.reads).add(lastMicros);
    }
  }

  private static boolean isWrite(int type) {
    return switch (type) {
      case OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL -> true;
      case OpCode.delete, OpCode.setData, OpCode.setACL, OpCode.multi, OpCode.closeSession -> true;
      default -> false;
    };
  }

  /** Counts a request to continue a session on a new connection. */
  void countResume() {
    resumes++;
  }

  /** Counts a connection beyond the limit for its host. */
  void countRejection() {
    rejections++;
  }

  /** Counts a connection that the server closes because of its client. */
  void countDrop() {
    drops++;
  }

  /** Resets the values that ZooKeeper's {@code srst} and {@code crst} reset. */
  void reset() {
    received = 0;
    sent = 0;
    latency.reset();
    lastType = OpCode.error;
    lastXid = 0;
    lastZxid = 0;
    lastReply = 0;
    lastMicros = 0;
  }

  /** Adds the values of {@code mntr} for the total. */
  void report(Map<String, Object> values) {
    values.put("avg_latency", latency.average());
    values.put("max_latency", latency.max());
    values.put("min_latency", latency.min());
    values.put("packets_received", received);
    values.put("packets_sent", sent);
    values.put("uptime", System.currentTimeMillis() - since);
    values.put("bytes_received_count", receivedBytes);
    values.put("connection_request_count", connects);
    values.put("connection_revalidate_count", resumes);
    values.put("revalidate_count", resumes);
    values.put("connection_rejected", rejections);
    values.put("connection_drop_count", drops);
    reads.report("readlatency", values);
    writes.report("updatelatency", values);
  }

  /** Returns the fields that {@code cons} prints for a connection with a session. */
  String describe(Session session) {
    return String.format(
        Locale.ROOT,
        ",sid=0x%x,lop=%s,est=%d,to=%d,lcxid=0x%x,lzxid=0x%x,lresp=%d,llat=%d"
            + ",minlat=%d,avglat=%d,maxlat=%d",
        fields(session).values().toArray());
  }

  /** Returns the same fields under their names in JSON. */
  Map<String, Object> fields(@Nullable Session session) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("session_id", session == null ? 0 : session.id());
    fields.put("last_operation", lastOperation());
    fields.put("established", since);
    fields.put("session_timeout", session == null ? 0 : session.timeoutMillis());
    fields.put("last_cxid", lastXid);
    fields.put("last_zxid", lastZxid);
    fields.put("last_response_time", lastReply / 1_000_000);
    fields.put("last_latency", lastMicros / 1000);
    fields.put("min_latency", latency.min());
    fields.put("avg_latency", (long) latency.average());
    fields.put("max_latency", latency.max());
    return fields;
  }

  private String lastOperation() {
    return switch (lastType) {
      case OpCode.createSession -> "SESS";
      case OpCode.ping -> "PING";
      case OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL -> "CREA";
      case OpCode.delete -> "DELE";
      case OpCode.setData -> "SETD";
      case OpCode.multi -> "MULT";
      case OpCode.exists -> "EXIS";
      case OpCode.getData -> "GETD";
      case OpCode.getChildren, OpCode.getChildren2 -> "GETC";
      case OpCode.sync -> "SYNC";
      default -> "NA";
    };
  }

  /** The start of the counting, in milliseconds since 1970. */
  long since() {
    return since;
  }

  long received() {
    return received;
  }

  long sent() {
    return sent;
  }

  int openSyncs() {
    return openSyncs;
  }

  Durations latency() {
    return latency;
  }
}
