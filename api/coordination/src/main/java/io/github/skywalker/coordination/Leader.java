package io.github.skywalker.coordination;

/**
 * The leader of an election, as others see it. Only {@link Hold#isHeld} tells a process whether it
 * may act as the leader itself.
 *
 * @param process the name with which the leader has opened its {@link Coordination}
 * @param token the {@link Hold#token} of this leadership
 */
public record Leader(String process, long token) {}
