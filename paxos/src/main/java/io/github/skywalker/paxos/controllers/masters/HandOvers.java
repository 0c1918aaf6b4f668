package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.ProposeResult;
import java.util.concurrent.CompletableFuture;

/** The only way in which the classes of this package change a group. Thread: any. */
public interface HandOvers {

  /**
   * Hands the mastership of a group over.
   *
   * @param successor the id of the next master; 0 for any suitable member
   */
  CompletableFuture<ProposeResult> begin(int group, int successor);
}
