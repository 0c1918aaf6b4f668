package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteWriterTest {

  @Test
  void numbersHaveTheBytesOfAByteBufferAndAreReadBack() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      long large = random.nextLong();
      int small = random.nextInt();
      byte[] bytes = new byte[Long.BYTES + Integer.BYTES];
      ByteWriter out = new ByteWriter(bytes);
      out.putLong(large);
      out.putInt(small);
      assertArrayEquals(
          ByteBuffer.allocate(bytes.length).putLong(large).putInt(small).array(), bytes);

      ByteReader in = new ByteReader(bytes, 0);
      assertEquals(large, in.getLong());
      assertEquals(small, in.getInt());
      assertThrows(BufferUnderflowException.class, in::get);
    }
  }
}
