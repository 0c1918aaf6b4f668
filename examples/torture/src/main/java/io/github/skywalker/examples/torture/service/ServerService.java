package io.github.skywalker.examples.torture.service;

import io.github.skywalker.examples.torture.cluster.Service;

/** A service whose nodes are real servers from a {@link ServerJar}. */
public interface ServerService extends Service {
  @Override
  default boolean isReady(String line) {
    return ServerJar.isReady(line);
  }

  @Override
  default boolean isRefusal(int exitCode) {
    return ServerJar.isRefusal(exitCode);
  }
}
