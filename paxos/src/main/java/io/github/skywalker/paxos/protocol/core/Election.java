package io.github.skywalker.paxos.protocol.core;

/** The parts of a replica that decide when a mastership begins and ends. */
record Election(ElectionTimer timer, Lease lease, FastFailover failover, BallotReleases releases) {}
