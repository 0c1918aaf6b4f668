/**
 * The life of one replica, as a pure state machine. {@code Life} takes an event, and returns the
 * {@code LifeEffect}s that its group must carry out. Health, reports, heartbeats and the
 * replacement of replicas read its {@code LifeView}.
 *
 * <p>Each local fault of the state has the same remedy, a {@code Rebuild}: the replica keeps its
 * votes, gets an intact state, and continues. Section H of {@code PROTOCOL.md} has the rules.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.life;

import org.jspecify.annotations.NullMarked;
