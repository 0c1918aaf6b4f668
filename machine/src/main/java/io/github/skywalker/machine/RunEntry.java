package io.github.skywalker.machine;

import com.google.protobuf.ByteString;
import io.github.skywalker.util.ByteReader;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.NotInlined;
import java.util.List;

/**
 * The payload of an entry for {@link Entry#RUN}: the {@link SessionStep} of the first proposal, and
 * then each value after its length in four bytes. The entry has the effects of one entry for {@link
 * Entry#SESSION} for each value, with consecutive sequence numbers. Rule E10.
 */
public final class RunEntry {

  private RunEntry() {}

  /** Returns the size of the payload for a number of values with {@code bytes} together. */
  public static long size(int values, long bytes) {
    return SessionStep.BYTES + (long) values * Integer.BYTES + bytes;
  }

  /** Returns the payload for values with {@code bytes} together. */
  @NotInlined
  public static byte[] encode(SessionStep first, List<ByteString> values, int bytes) {
    byte[] payload = first.payload(values.size() * Integer.BYTES + bytes);
    ByteWriter out = new ByteWriter(payload);
    out.skip(SessionStep.BYTES);
    for (ByteString value : values) {
      out.putInt(value.size());
      value.copyTo(payload, out.skip(value.size()));
    }
    return payload;
  }

  /** Returns the number of values in a run. */
  static int count(Entry run) {
    int count = 0;
    for (int at = endOf(run, run.offset() + SessionStep.BYTES); at >= 0; at = endOf(run, at)) {
      count++;
    }
    return count;
  }

  /** Adds one shared header for each value to a list, and notes the place of that value. */
  @NotInlined
  static void unwrap(Entry run, SessionStep first, List<Entry> headers, int[] offsets) {
    Entry header = first.unwrap(run, run.offset(), 0);
    int at = run.offset() + SessionStep.BYTES;
    for (int end = endOf(run, at); end >= 0; end = endOf(run, at)) {
      offsets[headers.size()] = at + Integer.BYTES;
      headers.add(header);
      at = end;
    }
  }

  /** Returns the size of the value that begins at an index in the array of an entry. */
  static int lengthAt(Entry run, int offset) {
    return new ByteReader(run.bytes(), offset - Integer.BYTES).getInt();
  }

  /**
   * Returns the index after the value whose length is at an index. Returns -1 if that value is
   * missing or incomplete, which ends the run.
   */
  private static int endOf(Entry run, int at) {
    int room = run.offset() + run.length() - at - Integer.BYTES;
    int length = room < 0 ? -1 : lengthAt(run, at + Integer.BYTES);
    return length < 0 || length > room ? -1 : at + Integer.BYTES + length;
  }
}
