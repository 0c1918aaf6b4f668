package io.github.skywalker.api;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * The options of a single proposal. Immutable: each {@code with…} method returns a copy.
 *
 * @param machineId the id of the state machine that executes the proposal. Default: empty, which
 *     means the only machine of the group. Required if the group has several.
 * @param timeout the time from the call in which the proposal must be decided. Default: empty,
 *     which means {@link GroupOptions#proposeTimeout}. Range: 1 ms to 1 day. Proposals are executed
 *     in order, so the timeout never ends before that of the previous proposal.
 * @param masterVersion the required {@link Master#version} of the present master. Default: empty.
 *     If the master has another version, the proposal is refused with {@link Status#CONFLICT}. Set
 *     it for a proposal that relies on the state of one mastership.
 * @param requestId the id of the client's request. Default: empty. Set it, and send the same id
 *     with each further attempt, also through another node or after a restart: the request is
 *     executed once, and later attempts get the result of the first one. Only a {@code byte[]} of
 *     at most 1 MiB, or null, is kept as an output; otherwise {@link ProposeResult#isOutputKnown}
 *     is false. Each group remembers the requests of the last 10 minutes, but at most the last
 *     100,000. An older request is not executed, and gets {@link Status#TIMEOUT}. Like {@link
 *     StateMachine#usesTime}, it needs a group with a time. If a later attempt has the fate {@link
 *     Status.Fate#NEVER}, an earlier one may still have been executed. {@link
 *     RequestId#ofCaller(byte[], long)} has the rules for ids without a time.
 * @param requiredVersion the lowest {@link Execution#version} in which the proposal may be
 *     executed. Default: 0. Set it for a command that earlier versions of the machine do not know.
 *     While the group has a lower version, the proposal is refused with {@link Status#UNAVAILABLE}
 *     and {@link ProposeResult#isVersionTooLow}, and the detail names the nodes that lack the
 *     version.
 * @param condition whether the proposal is still wanted. Default: empty, which means always. It is
 *     called before each attempt to send the proposal. After it has returned false, the proposal is
 *     cancelled as at its timeout; an earlier attempt can still be executed. Set it for a request
 *     whose sender may give up, so that the request is not executed after a pause or a partition.
 *     Thread: any. It must not block.
 * @param trace the headers of a distributed trace, such as {@code traceparent}. They reach the
 *     {@link RequestListener} of a node if the proposal is for a managed group and has a request
 *     id, as each call has. They never enter the log. Headers beyond 2,048 characters in all are
 *     dropped, the longest one first.
 */
public record ProposeOptions(
    OptionalInt machineId,
    Optional<Duration> timeout,
    OptionalLong masterVersion,
    Optional<RequestId> requestId,
    int requiredVersion,
    Optional<BooleanSupplier> condition,
    Map<String, String> trace) {

  /** Options with all defaults. */
  public static final ProposeOptions DEFAULT =
      new ProposeOptions(
          OptionalInt.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          0,
          Optional.empty(),
          Map.of());

  /**
   * Checks the timeout and the required version.
   *
   * @throws IllegalArgumentException if the timeout is outside its range, or the version is
   *     negative
   */
  public ProposeOptions {
    timeout.ifPresent(
        t -> Checks.between("ProposeOptions.timeout", t, Duration.ofMillis(1), Duration.ofDays(1)));
    Checks.atLeast("ProposeOptions.requiredVersion", requiredVersion, 0);
    trace = trace.isEmpty() ? Map.of() : bounded(trace);
  }

  /** Returns a copy with this machine id. */
  public ProposeOptions withMachine(int id) {
    return new ProposeOptions(
        OptionalInt.of(id), timeout, masterVersion, requestId, requiredVersion, condition, trace);
  }

  /** Returns a copy with this timeout. */
  public ProposeOptions withTimeout(Duration time) {
    return new ProposeOptions(
        machineId, Optional.of(time), masterVersion, requestId, requiredVersion, condition, trace);
  }

  /** Returns a copy that requires this master version. */
  public ProposeOptions withMasterVersion(long version) {
    return new ProposeOptions(
        machineId, timeout, OptionalLong.of(version), requestId, requiredVersion, condition, trace);
  }

  /** Returns a copy with this request id. */
  public ProposeOptions withRequestId(RequestId id) {
    return new ProposeOptions(
        machineId, timeout, masterVersion, Optional.of(id), requiredVersion, condition, trace);
  }

  /** Returns a copy that requires at least this version of the machine. */
  public ProposeOptions withRequiredVersion(int version) {
    return new ProposeOptions(
        machineId, timeout, masterVersion, requestId, version, condition, trace);
  }

  /** Returns a copy with this condition. */
  public ProposeOptions withCondition(BooleanSupplier isWanted) {
    return new ProposeOptions(
        machineId,
        timeout,
        masterVersion,
        requestId,
        requiredVersion,
        Optional.of(isWanted),
        trace);
  }

  /** Returns a copy with the {@link #trace}. */
  public ProposeOptions withTrace(Map<String, String> headers) {
    return new ProposeOptions(
        machineId, timeout, masterVersion, requestId, requiredVersion, condition, headers);
  }

  private static Map<String, String> bounded(Map<String, String> headers) {
    ToIntFunction<Map.Entry<String, String>> length =
        header -> 8 + header.getKey().length() + header.getValue().length();
    Map<String, String> kept = new TreeMap<>();
    long total = 0;
    for (var header :
        headers.entrySet().stream().sorted(Comparator.comparingInt(length)).toList()) {
      total += length.applyAsInt(header);
      if (total <= 2048) {
        kept.put(header.getKey(), header.getValue());
      }
    }
    return Collections.unmodifiableMap(kept);
  }
}
