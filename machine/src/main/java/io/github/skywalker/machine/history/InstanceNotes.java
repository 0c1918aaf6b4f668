package io.github.skywalker.machine.history;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.HistorySource;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * Collects the notes of a machine about one instance, and passes them to the files in parts of a
 * bounded size. Thread: apply loop.
 */
public final class InstanceNotes implements HistorySource.Notes {
  private static final int FIRST_BYTES = 512;
  private static final int PART_BYTES = 128 << 10;
  private static final int MAX_KEY_BYTES = 32 << 10;

  /** Is set in the owner of a session whose host has an IPv6 address. */
  private static final long IPV6 = 1 << 16;

  private final HistoryFiles files;
  private final long keptMillis;
  private final int group;
  private final long instance;
  private final long millis;
  private final long millisBefore;

  private ByteBuffer record = ByteBuffer.allocate(FIRST_BYTES).position(HistoryRecord.HEADER_BYTES);
  private int part;

  /** The executions of the present call, and the owners of their sessions by position. */
  private List<Execution> executions = List.of();

  private IntToLongFunction owners = _ -> 0;

  /** The position and the result of the last call of {@link #clientOf}. */
  private int position;

  private long owner;
  private String client = "";

  InstanceNotes(
      HistoryFiles files,
      long keptMillis,
      int group,
      long instance,
      long millis,
      long millisBefore) {
    this.files = files;
    this.keptMillis = keptMillis;
    this.group = group;
    this.instance = instance;
    this.millis = millis;
    this.millisBefore = millisBefore;
  }

  /** Names the executions of the next call of a machine, and the owners of their sessions. */
  public void executing(List<Execution> next, IntToLongFunction theirOwners) {
    executions = next;
    owners = theirOwners;
    position = 0;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Two executions can be equal.
  public String clientOf(Execution execution) {
    for (int tried = 0; tried < executions.size(); tried++) {
      if (executions.get(position) == execution) {
        long found = owners.applyAsLong(position);
        client = found == owner ? client : addressOf(found);
        owner = found;
        return client;
      }
      position = (position + 1) % executions.size();
    }
    return "";
  }

  private static String addressOf(long owner) {
    int host = (int) (owner >>> Integer.SIZE);
    String name =
        (owner & IPV6) != 0
            ? "ipv6-" + Integer.toHexString(host)
            : (host >>> 24)
                + "."
                + (host >> 16 & 255)
                + "."
                + (host >> 8 & 255)
                + "."
                + (host & 255);
    return owner == 0 ? "" : name + ":" + (owner & 0xFFFF);
  }

  @Override
  public void append(byte[] key, byte[] bytes, int length) {
    if (key.length > MAX_KEY_BYTES) {
      throw new IllegalArgumentException("The key of a note exceeds 32 KiB");
    }
    for (int from = 0; from < length; from += PART_BYTES) {
      int count = Math.min(PART_BYTES, length - from);
      int size = HistoryRecord.NOTE_BYTES + key.length + count;
      if (record.remaining() < size) {
        record = ByteBuffer.allocate(2 * record.position() + size).put(record.flip());
      }
      record.putChar((char) key.length).putInt(count).put(key).put(bytes, from, count);
      if (record.position() >= PART_BYTES) {
        passOn(false);
      }
    }
  }

  /** Marks the instance as executed. Without this call, no reader gets its notes. */
  public void end() {
    passOn(true);
  }

  private void passOn(boolean isLast) {
    HistoryRecord.seal(record, group, instance, millis, millisBefore, part++, isLast);
    files.append(keptMillis, record.array(), record.position());
    record.position(HistoryRecord.HEADER_BYTES);
  }
}
