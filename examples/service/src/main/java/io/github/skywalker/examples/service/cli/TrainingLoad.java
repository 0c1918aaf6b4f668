package io.github.skywalker.examples.service.cli;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The typical requests of a service, from which the JVM takes the profiles in its AOT cache. The
 * property {@code trainingLoad} in {@code service.properties} names the class.
 */
public interface TrainingLoad {

  /** Sends requests as one of several clients, for some seconds. Thread: any. */
  void send(InetSocketAddress server, int timeoutMillis) throws IOException;
}
