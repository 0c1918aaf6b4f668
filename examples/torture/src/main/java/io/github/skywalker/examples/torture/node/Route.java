package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;

/** The way by which the process of a node reaches one group. Thread: any. */
interface Route {
  void propose(byte[] value, ProposeOptions options, ProposeCallback callback);

  /**
   * Reads a key linearizably. Throws {@link java.util.concurrent.CompletionException} if that
   * fails.
   */
  String read(String key);
}
