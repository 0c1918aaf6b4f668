package io.github.skywalker.coordination;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The threads of the application that may work under one hold. Guarded by the lock of the hold. */
final class Users {
  /** {@code Thread.isVirtual}; null before Java 21. */
  private static final @Nullable Method IS_VIRTUAL =
      Stream.of(Thread.class.getMethods())
          .filter(method -> method.getName().equals("isVirtual"))
          .findAny()
          .orElse(null);

  /** Weak, because a term can outlast millions of threads. */
  private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>());

  /** A virtual thread ends with its job. Another one may belong to a pool. */
  static boolean isVirtual(Thread thread) {
    try {
      return IS_VIRTUAL != null && (Boolean) IS_VIRTUAL.invoke(thread);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  void add(Thread thread) {
    threads.add(thread);
  }

  boolean contains(Thread thread) {
    return threads.contains(thread);
  }

  boolean isAnyAliveBesides(Thread exempt) {
    return threads.stream().anyMatch(thread -> thread.isAlive() && !thread.equals(exempt));
  }
}
