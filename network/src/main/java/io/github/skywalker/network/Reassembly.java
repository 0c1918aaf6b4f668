package io.github.skywalker.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Fragment;
import org.jspecify.annotations.Nullable;

/**
 * Joins the fragments of the messages of one peer. A message of which a fragment is missing is
 * lost. Not thread-safe.
 */
public final class Reassembly {
  private final int maxBytes;
  private ByteString joined = ByteString.EMPTY;
  private int boot;
  private long start;

  public Reassembly(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Adds a fragment.
   *
   * @return the message that the fragment completes; null if there is none
   * @throws InvalidProtocolBufferException if the message is too large or malformed
   */
  public @Nullable Envelope add(int fromBoot, Fragment fragment)
      throws InvalidProtocolBufferException {
    if (fragment.getOffset() == 0) {
      clear();
      boot = fromBoot;
      start = fragment.getStart();
    } else if (fromBoot != boot
        || fragment.getStart() != start
        || fragment.getOffset() != joined.size()) {
      return null;
    }
    ByteString longer = joined.concat(fragment.getData());
    clear();
    if (longer.size() > maxBytes) {
      throw new InvalidProtocolBufferException("it is larger than NodeOptions.maxFrameBytes");
    }
    if (fragment.getLast()) {
      return Envelope.parseFrom(longer);
    }
    joined = longer;
    return null;
  }

  /** Drops the fragments of an incomplete message. */
  void clear() {
    joined = ByteString.EMPTY;
  }
}
