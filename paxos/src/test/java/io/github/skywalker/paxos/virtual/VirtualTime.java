package io.github.skywalker.paxos.virtual;

import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.Wait;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the nodes of each test of a class in virtual time, on the thread of the test.
 *
 * <p>The nodes run only while the test waits: for a future that a node or a client has returned,
 * for one from {@link TestBed#future} or {@link TestBed#awaitable}, or in {@link Wait}. Any other
 * wait blocks the only thread, and fails the test. So does a task that throws, and a call from
 * another thread.
 *
 * <p>The property {@code seed} selects other delays of tasks and messages. The property {@code
 * traces} prints a hash of the events of each test, which is equal in all runs with one seed. With
 * {@code -DrealTime=true}, the same tests start real nodes, unless they use {@link VirtualBed} or a
 * virtual client directly.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(VirtualTimeExtension.class)
public @interface VirtualTime {}
