package io.github.skywalker.examples.saber.server;

import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/** A reply that does not depend on the tree, and so is known when the request arrives. */
record Answer(Code code, @Nullable Record body) {

  static Answer of(Code code) {
    return new Answer(code, null);
  }
}
