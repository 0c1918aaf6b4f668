package io.github.skywalker.paxos.protocol;

import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.EntryChecks;
import io.github.skywalker.paxos.protocol.core.Event.Proposal;
import io.github.skywalker.paxos.protocol.core.Replica.Options;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.GroupProgress;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.Heartbeat;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.LinkReport;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Creates messages and settings with usual values in the fields that a test does not name. */
public final class Plain {

  private Plain() {}

  /** Creates the state of a group whose machines run and have no versions. */
  public static GroupProgress progress(
      int group,
      long chosenUpTo,
      Participation participation,
      Set<Integer> machines,
      int founders,
      Hosting hosting,
      boolean fastFailover) {
    return new GroupProgress(
        group,
        chosenUpTo,
        participation,
        machines,
        founders,
        hosting,
        fastFailover,
        VersionReport.NONE,
        false,
        StateCondition.INTACT,
        0);
  }

  /** Creates the state of an open group without machines. */
  public static GroupProgress progress(int group, long chosenUpTo, Participation participation) {
    return progress(
        group, chosenUpTo, participation, Collections.emptySet(), 0, Hosting.OPEN, false);
  }

  /** A heartbeat without advances and reports. */
  public static Heartbeat heartbeat(
      long sentNanos, long changeNumber, List<GroupProgress> progress, int masterPriority) {
    return new Heartbeat(
        sentNanos,
        changeNumber,
        progress,
        List.of(),
        masterPriority,
        LinkReport.NONE,
        MasterReport.NONE);
  }

  /** A heartbeat of a node with the default priority. */
  public static Heartbeat heartbeat(
      long sentNanos, long changeNumber, List<GroupProgress> progress) {
    return heartbeat(sentNanos, changeNumber, progress, 0);
  }

  /** Creates a proposal without a request id and a condition. */
  public static Proposal proposal(
      Caller caller,
      int machine,
      long fence,
      byte[] payload,
      long deadlineNanos,
      long patienceNanos) {
    return new Proposal(
        caller,
        machine,
        fence,
        payload,
        null,
        EntryChecks.NONE,
        deadlineNanos,
        patienceNanos,
        null);
  }

  /** The settings of a replica without fast failover. */
  public static Options options(
      int self,
      int boot,
      boolean election,
      int windowInstances,
      int maxValueBytes,
      long retryNanos,
      long maxElectionDelayNanos,
      long leaseNanos,
      LongSupplier tailShare,
      long seed) {
    return new Options(
        self,
        boot,
        election,
        windowInstances,
        maxValueBytes,
        retryNanos,
        maxElectionDelayNanos,
        leaseNanos,
        tailShare,
        seed,
        0,
        false,
        boot,
        false,
        false);
  }

  /** Returns the grants of a node that is never suspended. */
  public static Grants grants(int self, int boot, long waitUntil) {
    return new Grants(self, boot, waitUntil, now -> Long.MIN_VALUE / 2);
  }

  /** Returns the object of a node that knows of no shortage. */
  public static Shortages shortages() {
    return new Shortages(node -> true, () -> 8);
  }

  /** Returns the clocks of a node that has heard the same time from the nodes 1 to 9. */
  public static WallClocks wallClocks() {
    long millis = 1_000_000;
    WallClocks clocks = new WallClocks(() -> millis, 0);
    for (int node = 1; node <= 9; node++) {
      clocks.heard(node, millis, 0, 0);
    }
    return clocks;
  }
}
