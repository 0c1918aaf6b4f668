package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The outputs of requests with an id that the last process has written at its close. A start fills
 * the {@link RequestTable} from the log again, but a machine that stores its own state does not
 * execute these requests again. Rule E8.
 *
 * <p>Thread: apply loop.
 */
final class KeptOutputs {
  private final RequestOutputs outputs;
  private final RequestRows rows;

  /** The highest instance of the rows. */
  private long upTo;

  KeptOutputs(StoredResults store) {
    this.outputs = store.requestOutputs;
    this.rows = new RequestRows(store.requestPages);
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /** Encodes the known outputs of a table, and those that the log has not reached yet. */
  byte[] encodeWith(RequestRows ofTable) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    write(ofTable, out);
    write(rows, out);
    return bytes.toByteArray();
  }

  private void write(RequestRows some, DataOutputStream out) throws IOException {
    for (Row row : some) {
      byte[] output = outputs.find(row.output());
      if (output != null || row.output() == RequestOutputs.NULL) {
        out.writeLong(row.request().millis());
        out.writeLong(row.request().random());
        out.writeLong(row.instance());
        RequestOutputs.write(output, out);
      }
    }
  }

  /** Adds the result of {@link #encodeWith}. */
  void load(byte[] encoded) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    while (in.available() > 0) {
      RequestId request = new RequestId(in.readLong(), in.readLong());
      long instance = in.readLong();
      byte[] output = RequestOutputs.read(in);
      long ticket = output == null ? RequestOutputs.NULL : outputs.keep(output);
      rows.put(new Row(request, instance, ticket));
      upTo = Math.max(upTo, instance);
    }
  }

  /** Returns the ticket of {@link RequestOutputs} for a request, which the caller then owns. */
  long take(RequestId request, long instance) {
    Row row = rows.get(request);
    if (row == null || row.instance() != instance) {
      return RequestOutputs.UNKNOWN;
    }
    rows.put(new Row(request, instance, RequestOutputs.UNKNOWN));
    return row.output();
  }

  /** Frees all outputs if the log has passed their instances. */
  void reached(long instance) {
    if (instance >= upTo && !rows.isEmpty()) {
      dropUpTo(instance);
    }
  }

  /** Frees the outputs up to an instance. */
  void dropUpTo(long instance) {
    for (Row row = rows.after(null); row != null; row = rows.after(row.request())) {
      if (row.instance() <= instance) {
        outputs.drop(take(row.request(), row.instance()));
      }
    }
    if (instance >= upTo) {
      rows.clear();
    }
  }
}
