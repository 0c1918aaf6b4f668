package io.github.skywalker.examples.saber.server;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Roster;
import io.github.skywalker.examples.saber.machine.SaberMachine;

/** The parts of a server that all connections use. */
record Shared(
    Settings settings,
    Node node,
    SaberMachine machine,
    Clients clients,
    Proposer proposer,
    Heartbeat heartbeat,
    Roster roster,
    NodeEvents events) {

  /** The id of the only group. */
  static final int GROUP = 0;

  /** The time in which a new process waits for a majority before it enters read-only mode. */
  private static final long START_MILLIS = 2000;

  /** Whether this server serves only the clients that accept read-only mode. Thread: any. */
  boolean isReadOnly() {
    if (!settings.readOnlyMode() || heartbeat.hasLease() || clients.ageMillis() < START_MILLIS) {
      return false;
    }
    synchronized (machine) {
      return machine.tree().zxid() > 0; // A server with an empty volume has no tree to show.
    }
  }

  LocalReplica replica() {
    return LocalReplica.of(node(), GROUP);
  }
}
