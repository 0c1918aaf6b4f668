package io.github.skywalker.coordination;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The leader of an election or the holder of a lock, for operators.
 *
 * @param isLeader true for an election, and false for a lock
 * @param name the name of the election or the lock
 * @param process the name with which the holder has opened its {@link Coordination}
 * @param token the {@link Hold#token}
 * @param waiting the number of the other candidates, or of the waits for the lock
 * @param isExpired whether the lease is over. The next process that runs removes such a holder.
 */
public record Holder(
    boolean isLeader, String name, String process, long token, int waiting, boolean isExpired) {
  /** The most results of {@link Coordination#holders}. */
  public static final int MAX_LISTED = 1_000;

  static List<Holder> readAll(ByteBuffer in) {
    List<Holder> all = new ArrayList<>();
    while (in.hasRemaining()) {
      String queue = Bytes.text(in);
      all.add(
          new Holder(
              queue.charAt(0) == Protocol.ELECTION,
              queue.substring(1),
              Bytes.text(in),
              in.getLong(),
              (int) in.getLong(),
              Bytes.flag(in)));
    }
    return List.copyOf(all);
  }
}
