package io.github.skywalker.spring;

import io.github.skywalker.api.GroupHandle;

/** The groups of the cluster. This bean exists in a node and in a client. Thread: any. */
@FunctionalInterface
public interface Groups {

  /** See {@link io.github.skywalker.api.Node#group}. */
  GroupHandle group(String name);
}
