package io.github.skywalker.paxos.codec;

import com.google.protobuf.UnknownFieldSet;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Heartbeat;
import java.util.List;

/**
 * The field of a heartbeat with the jump of the sender's clock, in milliseconds, which its grants
 * leave out: Rule T2. On the wire, it is {@code int64 clock_jump_millis = 15}.
 */
public final class ClockJumpField {

  private static final int NUMBER = 15;

  private ClockJumpField() {}

  /** Adds a jump to a heartbeat, unless it is 0. */
  public static Envelope add(Envelope heartbeat, long millis) {
    if (millis == 0) {
      return heartbeat;
    }
    UnknownFieldSet field =
        UnknownFieldSet.newBuilder()
            .addField(NUMBER, UnknownFieldSet.Field.newBuilder().addVarint(millis).build())
            .build();
    return heartbeat.toBuilder()
        .setHeartbeat(heartbeat.getHeartbeat().toBuilder().mergeUnknownFields(field))
        .build();
  }

  /** Returns the jump; 0 if the heartbeat has none. */
  public static long read(Heartbeat heartbeat) {
    List<Long> values = heartbeat.getUnknownFields().getField(NUMBER).getVarintList();
    return values.isEmpty() ? 0 : values.get(0);
  }
}
