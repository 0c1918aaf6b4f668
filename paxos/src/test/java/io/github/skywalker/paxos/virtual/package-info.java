/**
 * Runs the whole nodes of a scripted test on one thread, in virtual time. {@link
 * io.github.skywalker.paxos.virtual.VirtualTime} describes the use.
 *
 * <p>The events and the random numbers come from the scheduler and the sequences of the simulator.
 * Unlike the simulator, this package injects no faults and knows no machines: the test does both.
 * The network and the client are in the packages of the real ones, whose parts they use.
 */
package io.github.skywalker.paxos.virtual;
