package io.github.skywalker.storage.disk;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Reads a file of a known size, with one piece of it on the heap. Thread: one at a time. */
public final class PieceStream extends InputStream {
  /** Fetches the pieces of a file, in order. */
  public interface Source {
    /** Returns the next bytes; none only if the file has ended. */
    byte[] read(long offset) throws IOException;
  }

  private final long size;
  private final Source source;
  private byte[] piece = new byte[0];
  private int taken;
  private long fetched;

  public PieceStream(long size, Source source) {
    this.size = size;
    this.source = source;
  }

  private boolean hasBytes() throws IOException {
    if (taken == piece.length && fetched < size) {
      piece = source.read(fetched);
      taken = 0;
      fetched += piece.length;
      if (piece.length == 0) {
        throw new DamagedException("the file ends after " + fetched + " of " + size + " bytes");
      }
    }
    return taken < piece.length;
  }

  @Override
  public int read() throws IOException {
    return hasBytes() ? piece[taken++] & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length > 0 && !hasBytes()) {
      return -1;
    }
    int count = Math.min(length, piece.length - taken);
    System.arraycopy(piece, taken, into, offset, count);
    taken += count;
    return count;
  }
}
