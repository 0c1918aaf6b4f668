package io.github.skywalker.storage.node;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The facts that a node stores about one peer.
 *
 * @param start the id of the last start of the peer that was admitted; 0 if none was stored
 * @param batch the highest batch of the peer's log that the peer has reported as synced; 0 if none
 */
public record PeerRecord(byte[] dataId, long start, long batch) {

  public PeerRecord {
    dataId = dataId.clone();
  }

  /** Returns whether this is the data directory with which the peer was first admitted. */
  public boolean hasDataId(byte[] id) {
    return Arrays.equals(dataId, id);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PeerRecord that
        && start == that.start
        && batch == that.batch
        && Arrays.equals(dataId, that.dataId);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(start) * 31 + Arrays.hashCode(dataId);
  }
}
