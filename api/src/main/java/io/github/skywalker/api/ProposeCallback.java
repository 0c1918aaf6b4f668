package io.github.skywalker.api;

/** Receives the result of a proposal. */
@FunctionalInterface
public interface ProposeCallback {

  /**
   * Called exactly once for each proposal. The results of the proposals that one node has made in
   * one group arrive in the order of submission. Thread: callback executor.
   *
   * <p>Refusals are an exception: they arrive immediately, on the thread that called {@code
   * propose}, before {@code propose} returns. Do not propose again from within such a call, because
   * each attempt would be nested in the previous one.
   *
   * <p>The call comes after at most twice the timeout of the proposal, even without a majority:
   * first the proposal is cancelled, and then the cancellation gets the same time. If an earlier
   * proposal of this node in the same group is still pending and has a longer timeout, twice that
   * timeout is the limit, because results arrive in order. The limit does not include the time for
   * which a chosen value waits for the state machine, the call waits for earlier callbacks, or the
   * group waits for its start.
   *
   * <p>The method must not block, because later callbacks wait for it. The library may collect the
   * proposals that callbacks make in the same group. It then sends them after the callback has
   * returned or, if that takes long, at the next heartbeat. If the method throws, the exception is
   * logged and has no other effect.
   *
   * <p>The library refuses only a wait for its own futures and their dependents. With a {@link
   * NodeOptions#callbackExecutor}, it refuses only a wait for the callback's own group, so another
   * wait never ends if that executor has one thread or none.
   *
   * @param result the result
   */
  void done(ProposeResult result);
}
