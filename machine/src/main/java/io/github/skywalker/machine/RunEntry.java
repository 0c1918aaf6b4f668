package io.github.skywalker.machine;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.util.ByteReader;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import java.util.List;

/**
 * The payload of an entry for {@link Entry#RUN}: the {@link SessionStep} of the first proposal, and
 * then each value after its length in four bytes. If the entry has a request id, each length
 * follows the two numbers of its value's own id. The entry has the effects of one entry for {@link
 * Entry#SESSION} for each value, with consecutive sequence numbers. Rule E10.
 */
public final class RunEntry {

  private static final int ID_BYTES = 2 * Long.BYTES;

  private RunEntry() {}

  /** Returns the size of the payload for a number of values with {@code bytes} together. */
  public static long size(int values, int ids, long bytes) {
    return SessionStep.BYTES + (long) values * Integer.BYTES + (long) ids * ID_BYTES + bytes;
  }

  /** Returns the payload for values with {@code bytes} together, and with one id each or none. */
  @NotInlined
  public static byte[] encode(
      SessionStep first, List<ByteString> values, List<RequestId> ids, int bytes) {
    byte[] payload =
        first.payload((int) size(values.size(), ids.size(), bytes) - SessionStep.BYTES);
    ByteWriter out = new ByteWriter(payload);
    out.skip(SessionStep.BYTES);
    for (int i = 0; i < values.size(); i++) {
      if (!ids.isEmpty()) {
        out.putLong(ids.get(i).millis());
        out.putLong(ids.get(i).random());
      }
      out.putInt(values.get(i).size());
      values.get(i).copyTo(payload, out.skip(values.get(i).size()));
    }
    return payload;
  }

  static int count(Entry run) {
    int count = 0;
    for (int at = endOf(run, run.offset() + SessionStep.BYTES); at >= 0; at = endOf(run, at)) {
      count++;
    }
    return count;
  }

  /** Adds a header for each value to a list, and notes the place of that value. */
  @NotInlined
  static void unwrap(Entry run, SessionStep first, List<Entry> headers, int[] offsets) {
    Entry header = run.forMachine(first.machine(), run.offset(), 0);
    int at = run.offset() + SessionStep.BYTES;
    for (int end = endOf(run, at); end >= 0; end = endOf(run, at)) {
      if (run.request() != null) {
        ByteReader in = new ByteReader(run.bytes(), at);
        header = header.withRequest(new RequestId(in.getLong(), in.getLong()));
      }
      offsets[headers.size()] = at + bytesBeforeValue(run);
      headers.add(header);
      at = end;
    }
  }

  private static int bytesBeforeValue(Entry run) {
    return (run.request() == null ? 0 : ID_BYTES) + Integer.BYTES;
  }

  /** Returns the size of the value that begins at an index in the array of an entry. */
  static int lengthAt(Entry run, int offset) {
    return new ByteReader(run.bytes(), offset - Integer.BYTES).getInt();
  }

  /**
   * Returns the index after the value whose id or length is at an index. Returns -1 if that value
   * is missing or incomplete, which ends the run.
   */
  private static int endOf(Entry run, int at) {
    int start = at + bytesBeforeValue(run);
    int room = run.offset() + run.length() - start;
    int length = room < 0 ? -1 : lengthAt(run, start);
    return length < 0 || length > room ? -1 : start + length;
  }
}
