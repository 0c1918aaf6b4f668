package io.github.skywalker.examples.torture.cluster;

import java.io.IOException;
import java.util.List;

/** The work that is special to a service, and runs beside the clients of the history. */
public interface Background {

  /** Work that one thread repeats until it is interrupted. */
  interface Activity {

    /**
     * Does the work once.
     *
     * @throws IOException if a node does not answer; the work is repeated after a short pause
     */
    void run() throws IOException, InterruptedException;
  }

  /** Writes the initial data. Called when all nodes have started, before any other client. */
  default void prepare() throws IOException, InterruptedException {}

  /** Returns the activities that run during the faults. */
  List<Activity> activities();

  /** Checks the data of the activities. Called after they and all faults have ended. */
  default void check() throws IOException, InterruptedException {}
}
