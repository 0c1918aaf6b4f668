package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.NotInlined;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The requests with an id that a group has executed, with their first results. Rules E8, E9, E20.
 *
 * <p>The ids depend only on the log, so all nodes execute the same requests. The outputs may
 * differ: a node does not know those that newer outputs of its other groups have displaced, or that
 * neither its {@link KeptOutputs} nor its {@link RecentOutputs} have after a start.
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

  /** The most requests in the table. They take about 5 MB of {@link RequestPages}. */
  static final int MAX_REQUESTS = 100_000;

  /** The largest output that is kept. */
  static final int MAX_OUTPUT_BYTES = 1 << 20;

  /** The most bytes of all small outputs of this table. The oldest are dropped first. */
  static final int MAX_OUTPUTS_BYTES = 16 << 20;

  /** The {@link #fingerprintOf fingerprint} that matches all commands. */
  static final long ANY_COMMAND = 0;

  private static final byte FORMAT = 1;

  /** The format of a table that has requests from before a reset of the time. */
  private static final byte FORMAT_AFTER_RESET = 2;

  /** Like {@link #FORMAT_AFTER_RESET}, with the fingerprint of each request. */
  private static final byte FORMAT_WITH_COMMANDS = 3;

  /** Like {@link #FORMAT_WITH_COMMANDS}, with the {@link CallerIds}. */
  private static final byte FORMAT_WITH_CALLERS = 4;

  /** Like {@link #FORMAT_WITH_CALLERS}, with the {@link IdleCallers} and {@link ForgottenTimes}. */
  private static final byte FORMAT_WITH_FORGOTTEN = 5;

  /** Like {@link #FORMAT_WITH_FORGOTTEN}, with the calls that have keys. */
  private static final byte FORMAT_WITH_KEYS = 6;

  private final RequestOutputs outputs;
  private final BooleanSupplier isFormat9;

  private final RequestRows rows;

  /** Gives each request without a time the id under which it is in {@link #rows}. */
  private final CallerIds callers;

  final KeptOutputs kept;

  /** The time of the newest request that was forgotten, in milliseconds since 1970. */
  private long forgottenUpTo;

  /** Outlasts a reset of the time, which can lower {@link #forgottenUpTo}. */
  private final ForgottenTimes forgotten = new ForgottenTimes();

  /**
   * The first instance of each request whose time was in the future after a reset of the group's
   * time. They are kept apart, because they would push all new requests out of a full table. Rule
   * E9.
   */
  private final RequestRows ahead;

  /** The time of the newest request that was forgotten, and was in the future after a reset. */
  private long forgottenAheadUpTo;

  private long outputBytes;

  /** The outputs up to this request were dropped, because they used too much memory. */
  private @Nullable RequestId droppedUpTo;

  /**
   * Creates an empty table.
   *
   * @param isFormat9 tells the {@link Marks#isFormat9 mark} of the value that is being executed
   */
  RequestTable(StoredResults store, BooleanSupplier isFormat9) {
    this.isFormat9 = isFormat9;
    this.outputs = store.requestOutputs;
    this.rows = new RequestRows(store.requestPages);
    this.ahead = new RequestRows(store.requestPages);
    this.callers = new CallerIds(store.requestPages, isFormat9);
    this.kept = new KeptOutputs(store);
  }

  /**
   * Returns a checksum of the machine and the payload of an entry, which tells its command from
   * others with its request id; {@link #ANY_COMMAND} if it is not compared.
   */
  static long fingerprintOf(Entry entry) {
    if (!entry.checks().comparesRequest()) {
      return ANY_COMMAND;
    }
    CRC32C crc = new CRC32C();
    crc.update(entry.bytes(), entry.offset(), entry.length());
    long rest = 31L * entry.length() + entry.machine();
    return Long.MIN_VALUE | rest << Integer.SIZE | crc.getValue();
  }

  /**
   * Returns the first result of a request; null if it must be executed now.
   *
   * @param command its {@link #fingerprintOf fingerprint}
   * @param time the time of the group
   */
  @NotInlined
  @Nullable FirstResult find(RequestId request, long command, long time) {
    if (isOfCaller(request, command)) {
      return findOfCaller(request, command, time);
    } else if (isOfKey(request)) {
      return findOfKey(request, command, time);
    }
    FirstResult first = findExecuted(request, command);
    if (first != null) {
      return first;
    }
    if (request.millis() <= forgottenUpTo
        || request.millis() < time - RETENTION_MILLIS
        || forgotten.contains(request.millis())) {
      return FirstResult.Refusal.TOO_OLD;
    }
    boolean isAhead = time != 0 && request.millis() > time + MAX_AHEAD_MILLIS;
    if (!isAhead) {
      return null;
    }
    return request.millis() <= forgottenAheadUpTo
        ? FirstResult.Refusal.TOO_OLD
        : FirstResult.Refusal.AHEAD;
  }

  /** An entry from before format 8 has no fingerprint, and its id is read as a time. */
  private static boolean isOfCaller(RequestId request, long command) {
    return !request.hasTime() && !request.hasKey() && command != ANY_COMMAND;
  }

  /** Before format 9, such an id is read as a time, which is far ahead. */
  private boolean isOfKey(RequestId request) {
    return request.hasKey() && isFormat9.getAsBoolean();
  }

  private @Nullable FirstResult findOfKey(RequestId key, long command, long time) {
    callers.advanceTo(time);
    Row use = callers.findKey(key);
    if (use == null) {
      return callers.hasRoomForKey() ? null : FirstResult.Refusal.TOO_MANY_CALLERS;
    } else if (use.command() != command) {
      return FirstResult.Refusal.CONFLICT;
    }
    FirstResult first = findExecuted(use.request(), command);
    return first != null ? first : new FirstResult.Executed(0, null, false);
  }

  private @Nullable FirstResult findOfCaller(RequestId call, long command, long time) {
    callers.advanceTo(time);
    RequestId stored = callers.storedIdOf(call);
    if (stored == null) {
      return callers.refusalOf(call);
    }
    FirstResult first = findExecuted(stored, command);
    return first != null ? first : FirstResult.Refusal.TOO_OLD;
  }

  private @Nullable FirstResult findExecuted(RequestId request, long command) {
    Row row = rows.get(request);
    row = row != null ? row : ahead.get(request);
    if (row == null) {
      return null;
    }
    if (command != row.command() && command != ANY_COMMAND && row.command() != ANY_COMMAND) {
      return FirstResult.Refusal.CONFLICT;
    }
    byte[] output = outputs.find(row.output());
    return new FirstResult.Executed(
        row.instance(), output == null ? null : output.clone(), isKnown(row, output));
  }

  private static boolean isKnown(Row row, byte @Nullable [] output) {
    return output != null || row.output() == RequestOutputs.NULL;
  }

  /**
   * Makes room for the requests of a new era, and keeps those that were executed. Rule E9.
   *
   * @param time the new time of the group
   */
  void timeWasReset(long time) {
    long latest = time + MAX_AHEAD_MILLIS;
    while (!rows.isEmpty() && rows.last().request().millis() > latest) {
      Row last = dropOutput(rows.removeLast());
      ahead.put(last);
    }
    droppedUpTo = null;
    while (ahead.size() > MAX_REQUESTS) {
      forgottenAheadUpTo = Math.max(forgottenAheadUpTo, forget(ahead.removeLast()));
    }
    // New requests cannot be told from forgotten ones, so only the forgotten times stay closed.
    if (forgottenUpTo > time + RETENTION_MILLIS) {
      forgottenAheadUpTo = Math.max(forgottenAheadUpTo, forgottenUpTo);
      forgottenUpTo = latest;
    }
  }

  /**
   * Adds a request that was executed.
   *
   * @param command its {@link #fingerprintOf fingerprint}
   * @param output the output of the machine. A small array is copied; a large one must not change.
   * @param isOutputKnown false if only {@link #kept} can have the output
   */
  @NotInlined
  void add(
      RequestId request,
      long command,
      long time,
      long instance,
      @Nullable Object output,
      boolean isOutputKnown) {
    RequestId stored =
        isOfCaller(request, command)
            ? callers.add(request, time)
            : isOfKey(request) ? callers.addKey(request, command, time) : request;
    if (isOutputKnown) {
      byte[] copy = null;
      if (output instanceof byte[] bytes && bytes.length <= MAX_OUTPUT_BYTES) {
        copy = bytes.length <= RequestOutputs.SMALL_OUTPUT_BYTES ? bytes.clone() : bytes;
      }
      put(new Row(stored, instance, keep(copy, output == null || copy != null), command));
    } else {
      put(new Row(stored, instance, kept.take(stored, instance), command));
    }
    while (rows.size() > MAX_REQUESTS || startsWithExpired(rows, time)) {
      forgottenUpTo = Math.max(forgottenUpTo, forget(dropOutput(rows.removeFirst())));
    }
    while (startsWithExpired(ahead, time)) {
      forgottenUpTo = Math.max(forgottenUpTo, forget(ahead.removeFirst()));
    }
    dropOutputs();
  }

  /** Notes the time of a row that was removed, and returns it. */
  private long forget(Row row) {
    if (isFormat9.getAsBoolean() && !callers.isStoredId(row.request())) {
      forgotten.add(row.request().millis());
    }
    return row.request().millis();
  }

  private static boolean startsWithExpired(RequestRows some, long time) {
    return !some.isEmpty() && some.first().request().millis() < time - RETENTION_MILLIS;
  }

  private long keep(byte @Nullable [] output, boolean isKnown) {
    long withoutBytes = isKnown ? RequestOutputs.NULL : RequestOutputs.UNKNOWN;
    return output == null ? withoutBytes : outputs.keep(output);
  }

  private void put(Row row) {
    rows.put(row);
    outputBytes += RequestOutputs.smallBytesOf(row.output());
  }

  /** Frees the output of a row, and returns the row without it. */
  private Row dropOutput(Row row) {
    if (row.output() > RequestOutputs.NULL) {
      outputBytes -= RequestOutputs.smallBytesOf(row.output());
      outputs.drop(row.output());
    }
    return new Row(row.request(), row.instance(), RequestOutputs.UNKNOWN, row.command());
  }

  private void dropOutputs() {
    while (outputBytes > MAX_OUTPUTS_BYTES) {
      Row next = rows.after(droppedUpTo);
      // After the last row, the search begins again: an earlier request was added later.
      droppedUpTo = next == null ? null : next.request();
      if (next != null && RequestOutputs.smallBytesOf(next.output()) > 0) {
        rows.put(dropOutput(next));
      }
    }
  }

  boolean isEmpty() {
    return rows.isEmpty() && ahead.isEmpty() && forgottenUpTo == 0 && callers.isEmpty();
  }

  /** Whether a new table can take the place of this one. */
  boolean isUnused() {
    return isEmpty() && forgottenAheadUpTo == 0 && kept.isEmpty();
  }

  /** Encodes the known outputs for {@link KeptOutputs#load}. */
  byte[] encodeOutputs() throws IOException {
    return kept.encodeWith(rows);
  }

  /** Forgets all requests, and frees their outputs. */
  void clear() {
    rows.forEach(this::dropOutput);
    rows.clear();
    ahead.clear();
    callers.clear();
    forgotten.clear();
    forgottenAheadUpTo = 0;
    forgottenUpTo = 0;
    droppedUpTo = null;
  }

  /* Checkpoints. */

  /**
   * Returns a copy that can be written by another thread, with the encoded sessions, which follow
   * the requests in their file.
   */
  Copy copy(byte[] sessions) {
    return new Copy(this, sessions);
  }

  /**
   * The requests of a table at one instance. It lacks the outputs that the node has dropped since
   * then. Thread: any.
   */
  static final class Copy {
    private final RequestOutputs outputs;
    private final long forgottenUpTo;
    private final RequestRows rows;
    private final long forgottenAheadUpTo;
    private final RequestRows ahead;
    private final CallerIds.Copy callers;
    private final ForgottenTimes forgotten;
    private final byte[] sessions;
    private boolean isClosed;

    private Copy(RequestTable table, byte[] sessions) {
      this.outputs = table.outputs;
      this.forgottenUpTo = table.forgottenUpTo;
      this.rows = table.rows.copy();
      this.forgottenAheadUpTo = table.forgottenAheadUpTo;
      this.ahead = table.ahead.copy();
      this.callers = table.callers.copy();
      this.forgotten = table.forgotten.copy();
      this.sessions = sessions;
    }

    /** Encodes the table for {@link RequestTable#restore}. */
    synchronized byte[] encode() throws IOException {
      if (isClosed) {
        throw new IOException("the captured requests were released");
      }
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try {
        write(new DataOutputStream(bytes));
      } catch (UncheckedIOException unreadable) {
        throw new IOException(ExceptionText.rawMessage(unreadable), unreadable.getCause());
      }
      return bytes.toByteArray();
    }

    /** Returns the oldest format that can hold this content. */
    private byte format() {
      if (!callers.keys().isEmpty()) {
        return FORMAT_WITH_KEYS;
      } else if (!callers.idle().isEmpty() || !forgotten.isEmpty()) {
        return FORMAT_WITH_FORGOTTEN;
      }
      return callers.lastTurn() == 0 ? FORMAT_WITH_COMMANDS : FORMAT_WITH_CALLERS;
    }

    private void write(DataOutputStream out) throws IOException {
      byte format = format();
      out.writeByte(format);
      out.writeLong(forgottenUpTo);
      out.writeInt(rows.size());
      for (Row row : rows) {
        write(out, row);
        byte[] output = outputs.find(row.output());
        out.writeBoolean(isKnown(row, output));
        RequestOutputs.write(output, out);
      }
      out.writeLong(forgottenAheadUpTo);
      out.writeInt(ahead.size());
      for (Row row : ahead) {
        write(out, row);
      }
      if (format >= FORMAT_WITH_CALLERS) {
        callers.write(out);
      }
      if (format >= FORMAT_WITH_FORGOTTEN) {
        callers.idle().write(out);
        forgotten.write(out);
      }
      if (format >= FORMAT_WITH_KEYS) {
        callers.keys().young.write(out);
        callers.keys().old.write(out);
      }
      out.write(sessions);
    }

    private static void write(DataOutputStream out, Row row) throws IOException {
      out.writeLong(row.request().millis());
      out.writeLong(row.request().random());
      out.writeLong(row.instance());
      out.writeLong(row.command());
    }

    /** Frees the pages that only this copy has. */
    synchronized void close() {
      isClosed = true;
      rows.clear();
      ahead.clear();
      callers.close();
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
    clear();
    if (encoded == null) {
      return new byte[0];
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    byte format = in.readByte();
    if (format < FORMAT || format > FORMAT_WITH_KEYS) {
      throw new IOException("the table of requests has the unknown format " + format);
    }
    forgottenUpTo = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      Row row = readRow(in, format);
      boolean isOutputKnown = in.readBoolean();
      long output = keep(RequestOutputs.read(in), isOutputKnown);
      put(new Row(row.request(), row.instance(), output, row.command()));
    }
    if (format >= FORMAT_AFTER_RESET) {
      forgottenAheadUpTo = in.readLong();
      for (int left = in.readInt(); left > 0; left--) {
        ahead.put(readRow(in, format));
      }
    }
    if (format >= FORMAT_WITH_CALLERS) {
      callers.read(in);
    }
    if (format >= FORMAT_WITH_FORGOTTEN) {
      callers.idle.read(in);
      forgotten.read(in);
    }
    if (format >= FORMAT_WITH_KEYS) {
      for (RequestRows keys : callers.keys.both()) {
        RequestRows.read(in, keys::put);
      }
    }
    return in.readAllBytes();
  }

  private static Row readRow(DataInputStream in, byte format) throws IOException {
    RequestId request = new RequestId(in.readLong(), in.readLong());
    long instance = in.readLong();
    long command = format >= FORMAT_WITH_COMMANDS ? in.readLong() : ANY_COMMAND;
    return new Row(request, instance, RequestOutputs.UNKNOWN, command);
  }
}
