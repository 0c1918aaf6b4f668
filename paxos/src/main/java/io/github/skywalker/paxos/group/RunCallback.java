package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import java.util.List;

/** Receives the results of a run of proposals. It is called like a {@link LibraryCallback}. */
public interface RunCallback {

  /** Takes the results of consecutive proposals, from the one with the index {@code first} on. */
  void done(int first, List<ProposeResult> results);
}
