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

  /** Adds the entries that the machine executes to a list. An incomplete value ends the run. */
  @NotInlined
  static void unwrap(Entry run, SessionStep first, List<Entry> commands) {
    int end = run.offset() + run.length();
    int at = run.offset() + SessionStep.BYTES;
    while (end - at >= Integer.BYTES) {
      int length = new ByteReader(run.bytes(), at).getInt();
      at += Integer.BYTES;
      if (length < 0 || length > end - at) {
        return;
      }
      commands.add(first.unwrap(run, at, length));
      at += length;
    }
  }
}
