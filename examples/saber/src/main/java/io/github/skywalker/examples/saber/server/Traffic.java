package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.machine.Session;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.jspecify.annotations.Nullable;

/** Counts frames and latencies for monitoring. Guarded by the monitor of {@code SaberMachine}. */
final class Traffic {

  private final @Nullable Traffic total;
  private final long since = System.currentTimeMillis();
  private final LongSummaryStatistics micros = new LongSummaryStatistics();
  private long received;
  private long sent;
  private int lastType = OpCode.createSession;
  private int lastXid;
  private long lastZxid;
  private long lastReply;
  private long lastMicros;

  /** Creates counters that also add to a total, if one is given. */
  Traffic(@Nullable Traffic total) {
    this.total = total;
  }

  void countRequest() {
    received++;
    if (total != null) {
      total.countRequest();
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
    micros.accept(lastMicros);
    if (total != null) {
      total.micros.accept(lastMicros);
    }
  }

  /** Returns the fields that {@code cons} prints for a connection with a session. */
  String describe(Session session) {
    return String.format(
        Locale.ROOT,
        ",sid=0x%x,lop=%s,est=%d,to=%d,lcxid=0x%x,lzxid=0x%x,lresp=%d,llat=%d"
            + ",minlat=%d,avglat=%d,maxlat=%d",
        session.id(),
        lastOperation(),
        since,
        session.timeoutMillis(),
        lastXid,
        lastZxid,
        lastReply / 1_000_000,
        lastMicros / 1000,
        minMillis(),
        (long) averageMillis(),
        maxMillis());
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

  long minMillis() {
    return micros.getCount() == 0 ? 0 : micros.getMin() / 1000;
  }

  double averageMillis() {
    return Math.rint(micros.getAverage()) / 1000;
  }

  long maxMillis() {
    return Math.max(0, micros.getMax()) / 1000;
  }
}
