package io.github.skywalker.util;

import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConcurrentLinkedQueue} whose operations are {@linkplain NotInlined compiled once}.
 * Otherwise their copies are a large part of the code of each loop.
 */
public final class ThreadSafeQueue<E> extends ConcurrentLinkedQueue<E> {

  private static final long serialVersionUID = 1L;

  @Override
  @NotInlined
  public boolean offer(E element) {
    return super.offer(element);
  }

  @Override
  @NotInlined
  public @Nullable E poll() {
    return super.poll();
  }

  @Override
  @NotInlined
  public @Nullable E peek() {
    return super.peek();
  }

  @Override
  @NotInlined
  public boolean isEmpty() {
    return super.isEmpty();
  }
}
