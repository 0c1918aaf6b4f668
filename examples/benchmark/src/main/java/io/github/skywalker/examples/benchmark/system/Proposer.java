package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.typed.TypedGroup;
import io.github.skywalker.examples.benchmark.load.Target.Done;
import io.github.skywalker.examples.benchmark.load.Target.Fate;
import io.github.skywalker.examples.benchmark.load.Tuning;
import org.jspecify.annotations.Nullable;

/** Proposes the values of a load to one group, with one of the calls of the library. */
interface Proposer {

  void propose(byte[] value, Done done);

  /** Returns the proposer for the handle of a managed group. */
  static Proposer of(GroupHandle handle, Tuning.Call call) {
    if (call != Tuning.Call.TYPED) {
      return (value, done) ->
          handle.propose(value, ProposeOptions.DEFAULT, result -> done.done(fateOf(result)));
    }
    TypedGroup<byte[], byte[], byte[]> typed = TypedCounter.CODECS.on(handle);
    return (value, done) -> {
      var _ = typed.propose(value).handle((result, failure) -> end(done, failure));
    };
  }

  private static Fate end(Done done, @Nullable Throwable failure) {
    Fate fate = Fate.DONE;
    if (failure != null) {
      fate =
          failure.getCause() instanceof NodeException refused
              ? fateOf(refused.status().fate())
              : Fate.UNKNOWN;
    }
    done.done(fate);
    return fate;
  }

  static Fate fateOf(ProposeResult result) {
    return fateOf(result.fate());
  }

  private static Fate fateOf(Status.Fate fate) {
    return switch (fate) {
      case APPLIED -> Fate.DONE;
      case NEVER -> Fate.NEVER;
      case UNKNOWN -> Fate.UNKNOWN;
    };
  }
}
