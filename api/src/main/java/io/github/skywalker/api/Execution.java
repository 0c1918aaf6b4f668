package io.github.skywalker.api;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/**
 * One chosen proposal, to be executed by a state machine.
 *
 * @param group the id of the group
 * @param instance the instance in which the proposal was chosen; several executions can have the
 *     same instance
 * @param origin the id of the node at which it was proposed; in a managed group, that of the
 *     replica that has taken the request
 * @param value the proposed bytes: read-only, and valid only until {@code execute} returns
 * @param time the time of the group, in milliseconds of precision. It is the same on every node and
 *     after a restart, and decreases only by {@link ClusterControl#resetTime}. {@link
 *     Instant#EPOCH} as long as the group has no time; see {@link StateMachine#usesTime}.
 * @param version the version in which the machine must execute the value: the group's version of
 *     this machine before the instance. It is the same on every node and after a restart, never
 *     decreases, and is at most {@link StateMachine#version}. Each group begins with 0.
 * @param isDiskFull whether the state of the group should stop growing, because a member has no
 *     disk space for more, and no majority has ample space. It is the same on every node and after
 *     a restart. A machine that then refuses commands which add data keeps the group running, so
 *     that data can be deleted. Otherwise the disks fill up, and the group pauses.
 * @param effects takes the events and messages of a machine with {@link StateMachine#feedOptions}
 * @param sender the name of the group that has {@linkplain Effects#send sent} the value; empty for
 *     a proposal. The output returns to that group.
 * @param reply present if the execution is no command, but the result of a message of this group.
 *     The value is then empty, and the output is ignored.
 * @param validity whether the command was understood when it entered the log; see {@link
 *     StateMachine#commandCheck}
 * @param format the {@linkplain Formats#enabled format of the cluster} when the value was proposed;
 *     8 also stands for all older ones. It is the same on every node and after a restart. The
 *     machines of the library change their behaviour with it, so pass it on to them.
 */
public record Execution(
    int group,
    long instance,
    int origin,
    ByteBuffer value,
    Instant time,
    int version,
    boolean isDiskFull,
    Effects effects,
    Optional<String> sender,
    Optional<MessageReply> reply,
    Validity validity,
    int format) {

  /**
   * Creates the execution of a proposal, for the unit test of a machine. It has version 0, the
   * newest format, enough disk space, and {@link Effects#NONE}.
   */
  public static Execution of(int group, long instance, int origin, ByteBuffer value, Instant time) {
    return new Execution(
        group,
        instance,
        origin,
        value,
        time,
        0,
        false,
        Effects.NONE,
        Optional.empty(),
        Optional.empty(),
        Validity.UNCHECKED,
        LogFormat.present());
  }

  /** Returns a copy of the proposed bytes. It belongs to the caller. */
  public byte[] copyValue() {
    byte[] copy = new byte[value.remaining()];
    value.duplicate().get(copy);
    return copy;
  }
}
