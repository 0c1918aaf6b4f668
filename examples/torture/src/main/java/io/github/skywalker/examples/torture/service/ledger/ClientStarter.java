package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.client.Client;
import java.io.IOException;

/** Starts clients of the cluster, which the caller closes. Thread: any. */
interface ClientStarter {
  Client start() throws IOException;
}
