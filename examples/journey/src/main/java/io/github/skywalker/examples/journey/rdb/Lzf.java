package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import java.io.IOException;

/**
 * Expands a string that is compressed with LZF. Keeps only the last 8 KiB, to which the compressed
 * data can refer.
 */
final class Lzf implements RdbInput.Source {

  private static final int WINDOW_BYTES = 8192;

  /** The longest reference has 3 bytes, and stands for 264. */
  private static final int HIGHEST_RATIO = 88;

  private static final String DAMAGED = "a compressed string is invalid";

  private final RdbInput in;
  private final long length;
  private final byte[] window;
  private long produced;

  /** The bytes that the present run still has. */
  private int run;

  /** The distance from which the run is copied; 0 if its bytes are in the input. */
  private int distance;

  Lzf(RdbInput compressed, long length) throws RdbException {
    require(length > 0 && length <= compressed.remaining() * HIGHEST_RATIO, DAMAGED);
    this.in = compressed;
    this.length = length;
    this.window = new byte[(int) Math.min(length, WINDOW_BYTES)];
  }

  @Override
  public void fill(byte[] into, int offset, int count) throws IOException {
    for (int i = offset; i < offset + count; i++) {
      if (run == 0) {
        beginRun();
      }
      into[i] = distance == 0 ? (byte) in.unsignedByte() : window[cell(produced - distance)];
      window[cell(produced++)] = into[i];
      run--;
    }
    require(produced < length || (run == 0 && in.remaining() == 0), DAMAGED);
  }

  private void beginRun() throws IOException {
    int control = in.unsignedByte();
    int size = control >> 5;
    if (size == 0) {
      run = control + 1;
      distance = 0;
    } else {
      run = size + 2 + (size == 7 ? in.unsignedByte() : 0);
      distance = (((control & 0x1f) << 8) | in.unsignedByte()) + 1;
      require(distance <= produced, DAMAGED);
    }
  }

  private static int cell(long position) {
    return (int) position & (WINDOW_BYTES - 1);
  }
}
