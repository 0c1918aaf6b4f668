package io.github.skywalker.api.typed;

import java.io.IOException;

/** Calls a codec that may have fields on one thread at a time. */
record LockedCodec<T>(Codec<T> codec, Object lock) implements Codec<T> {

  static <T> Codec<T> of(Codec<T> codec, Object lock) {
    return codec.isThreadSafe() ? codec : new LockedCodec<>(codec, lock);
  }

  @Override
  public byte[] encode(T value) {
    synchronized (lock) {
      return codec.encode(value);
    }
  }

  @Override
  public T decode(byte[] bytes) throws IOException {
    synchronized (lock) {
      return codec.decode(bytes);
    }
  }

  @Override
  public T decodeRequest(byte[] bytes) throws IOException {
    synchronized (lock) {
      return codec.decodeRequest(bytes);
    }
  }
}
