package io.github.skywalker.spring;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.client.Client;

/** A bean that sets options which have no property. It is called after the properties are set. */
public interface SkywalkerCustomizer {

  /** Sets options of a node. Default: does nothing. */
  default void node(NodeOptions.Builder node, ManagedOptions.Builder managed) {}

  /** Sets options of a client. Default: does nothing. */
  default void client(Client.Builder client) {}
}
