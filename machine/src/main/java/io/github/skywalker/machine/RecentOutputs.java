package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.storage.disk.RecentRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outputs of the requests with an id in one call of a machine that stores its own state. They
 * are written to the {@link RecentRecords} of the node as soon as the machine has passed on the
 * last one, because a start does not execute the call again, and a crash leaves no {@link
 * KeptOutputs}. Rule E8.
 *
 * <p>Thread: apply loop.
 */
final class RecentOutputs {
  /** The group, the instance, its time and the request id. */
  private static final int NAME_BYTES = Integer.BYTES + 4 * Long.BYTES;

  /** From this size on, outputs are written without waiting for the later ones of their call. */
  private static final int BATCH_BYTES = 256 << 10;

  private static final byte NULL = 0;
  private static final byte BYTES = 1;

  private final RecentRecords records;
  private final int group;
  private final long instance;
  private final long time;

  private final List<RecentRecords.Item> batch = new ArrayList<>();
  private int batchBytes;
  private int awaited;

  /**
   * Begins a call.
   *
   * @param requests the number of its requests with an id
   */
  RecentOutputs(RecentRecords records, int group, long instance, long time, int requests) {
    this.records = records;
    this.group = group;
    this.instance = instance;
    this.time = time;
    this.awaited = requests;
  }

  /** Takes the output of a request. Leaves out those that a {@link RequestTable} does not keep. */
  void add(RequestId request, @Nullable Object output) {
    if (output == null) {
      add(request, NULL, new byte[0]);
    } else if (output instanceof byte[] bytes && bytes.length <= RequestTable.MAX_OUTPUT_BYTES) {
      add(request, BYTES, bytes);
    }
    if ((--awaited == 0 && !batch.isEmpty()) || batchBytes >= BATCH_BYTES) {
      records.append(batch);
      batch.clear();
      batchBytes = 0;
    }
  }

  private void add(RequestId request, byte kind, byte[] output) {
    byte[] name = nameOf(request);
    ByteBuffer content = ByteBuffer.allocate(NAME_BYTES + 1 + output.length);
    batch.add(new RecentRecords.Item(keyOf(name), content.put(name).put(kind).put(output).array()));
    batchBytes += content.capacity();
  }

  /** Returns the result of the earlier execution of a request in this call; null if it is lost. */
  FirstResult.@Nullable Executed find(RequestId request) {
    byte[] name = nameOf(request);
    byte[] content = records.find(keyOf(name));
    if (content == null || !Arrays.equals(name, 0, NAME_BYTES, content, 0, NAME_BYTES)) {
      return null;
    }
    byte[] output = Arrays.copyOfRange(content, NAME_BYTES + 1, content.length);
    return new FirstResult.Executed(instance, content[NAME_BYTES] == NULL ? null : output, true);
  }

  private byte[] nameOf(RequestId request) {
    return ByteBuffer.allocate(NAME_BYTES)
        .putInt(group)
        .putLong(instance)
        .putLong(time)
        .putLong(request.millis())
        .putLong(request.random())
        .array();
  }

  /** Returns the FNV-1a hash. A collision loses the earlier output, since names are compared. */
  private static long keyOf(byte[] name) {
    long hash = 0xcbf29ce484222325L;
    for (byte each : name) {
      hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
