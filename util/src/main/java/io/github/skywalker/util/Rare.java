package io.github.skywalker.util;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Marks the rare branches of the protocol by name. The simulator counts the marks that each seed
 * reaches, and the tests of a release fail if no seed reaches one of them.
 *
 * <p>In production nothing listens, so a mark stores and allocates nothing. A mark never changes
 * the behaviour of its caller. Thread: any.
 */
@NullMarked
public final class Rare {

  private static final ScopedValue<Consumer<String>> LISTENER = ScopedValue.newInstance();

  private Rare() {}

  /**
   * Marks a branch.
   *
   * @param name one string literal, which no other mark has. It begins with the rule of the
   *     protocol, if there is one.
   */
  public static void reached(String name) {
    if (LISTENER.isBound()) {
      LISTENER.get().accept(name);
    }
  }

  /** Runs a task, and passes each mark that it reaches on the calling thread to the listener. */
  public static void listen(Consumer<String> listener, Runnable task) {
    ScopedValue.where(LISTENER, listener).run(task);
  }
}
