package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Cluster;
import java.io.IOException;
import java.util.Random;

/** Connects the background work to the nodes of the cluster. Thread: any. */
record Clients(Cluster cluster, Addresses addresses) {

  /** The time limit for an answer while there are faults. */
  static final int ANSWER_MILLIS = 8000;

  /** The time limit for an answer that takes long on a busy machine. */
  static final int PATIENT_MILLIS = 60_000;

  /** Connects to a server. */
  interface Connector {
    RedisClient connect() throws IOException;
  }

  RedisClient any(Random random) throws IOException {
    return new RedisClient(addresses, cluster.anyNode(random), ANSWER_MILLIS);
  }

  RedisClient patient(Random random) throws IOException {
    return new RedisClient(addresses, cluster.anyNode(random), PATIENT_MILLIS);
  }
}
