package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests with an id that a group has executed, with their first results. Rules E8, E9.
 *
 * <p>The ids depend only on the log, so all nodes execute the same requests. The outputs may
 * differ: a node does not know those that its machines had executed before it was started, or that
 * newer outputs of its other groups have displaced.
 *
 * <p>Thread: apply loop.
 */
final class RequestTable {

  /** A request is remembered for this long, if the table has room. */
  static final long RETENTION_MILLIS = 600_000;

  /**
   * By how much the time of a request may be ahead of the group's time. Requests that are ahead
   * push others out of a full table.
   */
  static final long MAX_AHEAD_MILLIS = 2_000;

  /** The most requests in the table. With their ids and rows, they use about 15 MB. */
  static final int MAX_REQUESTS = 100_000;

  /** The largest output that is kept. */
  static final int MAX_OUTPUT_BYTES = 1 << 10;

  /** The most bytes of all outputs of this table. The oldest are dropped first. */
  static final int MAX_OUTPUTS_BYTES = 16 << 20;

  private static final byte FORMAT = 1;

  /** The format of a table that has requests from before a reset of the time. */
  private static final byte FORMAT_AFTER_RESET = 2;

  /**
   * A request that was executed.
   *
   * @param output null if the machine has returned null, or the output was not kept
   */
  private record Row(long instance, RequestOutputs.@Nullable Kept output, boolean isOutputKnown) {
    RowCopy read(RequestId request) {
      byte[] bytes = output == null ? null : output.bytes();
      return new RowCopy(
          request, instance, bytes, isOutputKnown && (output == null || bytes != null));
    }
  }

  /** A row with the output that it had at one moment. */
  @SuppressWarnings("ArrayRecordComponent")
  private record RowCopy(
      RequestId request, long instance, byte @Nullable [] output, boolean isOutputKnown) {}

  private final RequestOutputs outputs;

  private final TreeMap<RequestId, Row> rows = new TreeMap<>();

  /** The time of the newest request that was forgotten, in milliseconds since 1970. */
  private long forgottenUpTo;

  /**
   * The first instance of each request whose time was in the future after a reset of the group's
   * time. They are kept apart, because they would push all new requests out of a full table. Rule
   * E9.
   */
  private final TreeMap<RequestId, Long> ahead = new TreeMap<>();

  /** The time of the newest request that was forgotten, and was in the future after a reset. */
  private long forgottenAheadUpTo;

  private long outputBytes;

  /** The outputs up to this request were dropped, because they used too much memory. */
  private @Nullable RequestId droppedUpTo;

  RequestTable(StoredResults store) {
    this.outputs = store.requestOutputs;
  }

  /**
   * Returns the first result of a request; null if it must be executed now.
   *
   * @param time the time of the group
   */
  @Nullable FirstResult find(RequestId request, long time) {
    Row row = rows.get(request);
    if (row != null) {
      RowCopy found = row.read(request);
      byte[] output = found.output == null ? null : found.output.clone();
      return new FirstResult(row.instance, output, found.isOutputKnown);
    }
    Long instance = ahead.get(request);
    if (instance != null) {
      return new FirstResult(instance, null, false);
    }
    if (request.millis() <= forgottenUpTo || request.millis() < time - RETENTION_MILLIS) {
      return FirstResult.TOO_OLD;
    }
    boolean isAhead = time != 0 && request.millis() > time + MAX_AHEAD_MILLIS;
    if (!isAhead) {
      return null;
    }
    return request.millis() <= forgottenAheadUpTo ? FirstResult.TOO_OLD : FirstResult.AHEAD;
  }

  /**
   * Makes room for the requests of a new era, and keeps those that were executed. Rule E9.
   *
   * @param time the new time of the group
   */
  void timeWasReset(long time) {
    long latest = time + MAX_AHEAD_MILLIS;
    while (!rows.isEmpty() && rows.lastKey().millis() > latest) {
      Map.Entry<RequestId, Row> last = rows.pollLastEntry();
      dropOutput(last.getValue());
      ahead.put(last.getKey(), last.getValue().instance);
    }
    droppedUpTo = null;
    while (ahead.size() > MAX_REQUESTS) {
      forgottenAheadUpTo = Math.max(forgottenAheadUpTo, ahead.pollLastEntry().getKey().millis());
    }
    // New requests cannot be told from forgotten ones. They wait for one retention period at most.
    if (forgottenUpTo > time + RETENTION_MILLIS) {
      forgottenAheadUpTo = Math.max(forgottenAheadUpTo, forgottenUpTo);
      forgottenUpTo = latest;
    }
  }

  /**
   * Adds a request that was executed.
   *
   * @param output the output of the machine
   * @param isOutputKnown whether the machine has executed the request in this process
   */
  void add(
      RequestId request, long time, long instance, @Nullable Object output, boolean isOutputKnown) {
    byte[] kept =
        output instanceof byte[] bytes && bytes.length <= MAX_OUTPUT_BYTES ? bytes.clone() : null;
    put(request, instance, kept, isOutputKnown && (output == null || kept != null));
    while (rows.size() > MAX_REQUESTS || rows.firstKey().millis() < time - RETENTION_MILLIS) {
      Map.Entry<RequestId, Row> first = rows.pollFirstEntry();
      forgottenUpTo = Math.max(forgottenUpTo, first.getKey().millis());
      dropOutput(first.getValue());
    }
    while (!ahead.isEmpty() && ahead.firstKey().millis() < time - RETENTION_MILLIS) {
      forgottenUpTo = Math.max(forgottenUpTo, ahead.pollFirstEntry().getKey().millis());
    }
    dropOutputs();
  }

  private void put(RequestId request, long instance, byte @Nullable [] output, boolean isKnown) {
    rows.put(request, new Row(instance, output == null ? null : outputs.keep(output), isKnown));
    outputBytes += output == null ? 0 : output.length;
  }

  private void dropOutput(Row row) {
    if (row.output != null) {
      outputBytes -= row.output.length;
      outputs.drop(row.output);
    }
  }

  private void dropOutputs() {
    while (outputBytes > MAX_OUTPUTS_BYTES) {
      Map.Entry<RequestId, Row> next =
          droppedUpTo == null ? rows.firstEntry() : rows.higherEntry(droppedUpTo);
      if (next == null) {
        droppedUpTo = null; // An earlier request was added later.
        continue;
      }
      droppedUpTo = next.getKey();
      Row row = next.getValue();
      if (row.output != null) {
        dropOutput(row);
        rows.put(next.getKey(), new Row(row.instance, null, false));
      }
    }
  }

  boolean isEmpty() {
    return rows.isEmpty() && ahead.isEmpty() && forgottenUpTo == 0;
  }

  /* Checkpoints. */

  /** Returns a copy that can be written by another thread. */
  Copy copy() {
    return copy(new byte[0]);
  }

  /** Like {@link #copy()}, with the encoded sessions, which follow the requests in their file. */
  Copy copy(byte[] sessions) {
    List<RowCopy> all = new ArrayList<>(rows.size());
    rows.forEach((request, row) -> all.add(row.read(request)));
    return new Copy(forgottenUpTo, all, forgottenAheadUpTo, new TreeMap<>(ahead), sessions);
  }

  /** The content of a table at one instance. Never changed. Thread: any. */
  static final class Copy {
    private final long forgottenUpTo;
    private final List<RowCopy> rows;
    private final long forgottenAheadUpTo;
    private final Map<RequestId, Long> ahead;
    private final byte[] sessions;

    private Copy(
        long forgottenUpTo,
        List<RowCopy> rows,
        long forgottenAheadUpTo,
        Map<RequestId, Long> ahead,
        byte[] sessions) {
      this.forgottenUpTo = forgottenUpTo;
      this.rows = rows;
      this.forgottenAheadUpTo = forgottenAheadUpTo;
      this.ahead = ahead;
      this.sessions = sessions;
    }

    /** Encodes the table for {@link RequestTable#restore}. */
    byte[] encode() throws IOException {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(bytes);
      boolean isAfterReset = forgottenAheadUpTo != 0 || !ahead.isEmpty();
      out.writeByte(isAfterReset ? FORMAT_AFTER_RESET : FORMAT);
      out.writeLong(forgottenUpTo);
      out.writeInt(rows.size());
      for (RowCopy row : rows) {
        out.writeLong(row.request.millis());
        out.writeLong(row.request.random());
        out.writeLong(row.instance);
        out.writeBoolean(row.isOutputKnown);
        out.writeShort(row.output == null ? -1 : row.output.length);
        if (row.output != null) {
          out.write(row.output);
        }
      }
      if (isAfterReset) {
        out.writeLong(forgottenAheadUpTo);
        out.writeInt(ahead.size());
        for (Map.Entry<RequestId, Long> each : ahead.entrySet()) {
          out.writeLong(each.getKey().millis());
          out.writeLong(each.getKey().random());
          out.writeLong(each.getValue());
        }
      }
      out.write(sessions);
      return bytes.toByteArray();
    }
  }

  /**
   * Replaces the content by that of a checkpoint.
   *
   * @param encoded null if the checkpoint has no requests
   * @return the encoded sessions
   * @throws IOException if the bytes are not an encoded table
   */
  byte[] restore(byte @Nullable [] encoded) throws IOException {
    rows.values().forEach(this::dropOutput);
    rows.clear();
    ahead.clear();
    forgottenAheadUpTo = 0;
    forgottenUpTo = 0;
    droppedUpTo = null;
    if (encoded == null) {
      return new byte[0];
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    byte format = in.readByte();
    if (format != FORMAT && format != FORMAT_AFTER_RESET) {
      throw new IOException("the table of requests has the unknown format " + format);
    }
    forgottenUpTo = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      RequestId request = new RequestId(in.readLong(), in.readLong());
      long instance = in.readLong();
      boolean isOutputKnown = in.readBoolean();
      int length = in.readShort();
      byte[] output = length < 0 ? null : in.readNBytes(length);
      put(request, instance, output, isOutputKnown);
    }
    if (format == FORMAT_AFTER_RESET) {
      forgottenAheadUpTo = in.readLong();
      for (int left = in.readInt(); left > 0; left--) {
        ahead.put(new RequestId(in.readLong(), in.readLong()), in.readLong());
      }
    }
    return in.readAllBytes();
  }
}
