package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.TypedMachine;
import java.util.Optional;

/** A {@link CountingMachine} as a typed machine. Its codecs cost nothing, and results are empty. */
final class TypedCounter extends TypedMachine<byte[], byte[], byte[]> {

  private static final Codec<byte[]> BYTES =
      new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
          return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
          return bytes;
        }
      };

  static final Codecs<byte[], byte[], byte[]> CODECS = new Codecs<>(BYTES, BYTES, BYTES);

  private static final byte[] EMPTY = {};

  private final CountingMachine counter;

  TypedCounter(CountingMachine counter) {
    super(CODECS);
    this.counter = counter;
  }

  @Override
  protected byte[] apply(byte[] command, Execution execution) {
    counter.execute(execution);
    return EMPTY;
  }

  @Override
  protected byte[] answer(byte[] query) {
    return EMPTY;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return counter.checkpoint();
  }
}
