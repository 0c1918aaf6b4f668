package io.github.skywalker.testkit.sim.world;

import org.jspecify.annotations.NullMarked;

/**
 * A feature of the library that a run can use. {@link Scenario#MIXED} chooses each one for each
 * seed. The other scenarios name those for which they share a load with it.
 */
@NullMarked
public enum Feature {
  /** Machines store their own state. */
  STORED_STATE("machines that continued from their own state"),
  /** Machines share immutable files with their checkpoints. */
  IMMUTABLE_FILES("checkpoints loaded with immutable files"),
  /** Subscribers without a name follow the events of the groups. */
  FEEDS("events delivered"),
  /** A named consumer follows the events, and commits its positions. */
  CONSUMERS("commit: OK"),
  /** Groups send transfers to each other. */
  MESSAGES("transfer: CONFIRMED"),
  /** Short-lived clients open sessions. Nodes have their own sessions in all runs. */
  SESSIONS("short-lived clients that were served"),
  /** Requests with an id are sent through several nodes. */
  REQUEST_IDS("requests that were answered again"),
  /** Machines use the time of the group, and are woken. */
  TIME("transfer: WOKEN"),
  /** Releases are rolled out and back, and the versions of the machines rise. */
  VERSIONS("versions raised"),
  /** Commands throw, and an operator skips them. */
  SKIPS("commands skipped"),
  /** Digests differ, and an operator names a state. */
  DISPUTES("decision: OK"),
  /** One node is a witness. */
  WITNESSES("memberships with witnesses"),
  /** Nodes are drained, so that other nodes follow their groups before they become members. */
  FOLLOWERS("executions on followers"),
  /** The nodes are in three zones, and whole zones lose power. */
  ZONES("zone outages"),
  /** Disks fill up, and machines get the mark of a full disk. */
  FULL_DISKS("executions with the mark of a full disk"),
  /** A backup is taken during transfers, and replaces the cluster at the end. */
  BACKUPS("backups written"),
  /** The cluster begins in format 3, and an operator finalizes the upgrade. */
  OLDER_FORMAT("proposals executed in the older format");

  private final String figure;

  Feature(String figure) {
    this.figure = figure;
  }

  /** The name of the figure that counts how often the feature has really had an effect. */
  public String figure() {
    return figure;
  }
}
