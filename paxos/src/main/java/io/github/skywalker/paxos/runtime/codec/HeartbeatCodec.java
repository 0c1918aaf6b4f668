package io.github.skywalker.paxos.runtime.codec;

import com.google.common.base.CharMatcher;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.feed.FullTargets;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.LinkReport;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.runtime.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupMark;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.proto.MachineVersionMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts heartbeats and grants between the classes of the core and those of Protocol Buffers. */
public final class HeartbeatCodec {

  /** Far more than any cluster has. */
  private static final int MAX_LINKS = 30_000;

  private static final int MAX_CONTENTS = 300;
  private static final CharMatcher PRINTABLE = CharMatcher.inRange(' ', '~');

  private HeartbeatCodec() {}

  /** Encodes a heartbeat. The caller adds the fields that describe its node. */
  public static Heartbeat.Builder write(Heartbeats.Heartbeat beat) {
    var out =
        Heartbeat.newBuilder()
            .setSentNanos(beat.sentNanos())
            .setDigest(beat.changeNumber())
            .setMasterPriority(beat.masterPriority())
            .setLinks(write(beat.links()));
    if (!beat.masters().equals(MasterReport.NONE)) {
      out.getMastersBuilder().setLed(beat.masters().led()).addAllTakers(beat.masters().takers());
    }
    for (Heartbeats.GroupProgress mark : beat.progress()) {
      out.addMarks(
          GroupMark.newBuilder()
              .setGroup(mark.group())
              .setChosenUpTo(mark.chosenUpTo())
              .setStoredUpTo(mark.storedUpTo())
              .setLearnsOnly(mark.participation() == Participation.LEARNS)
              .setEnded(mark.participation() == Participation.ENDED)
              .addAllMachines(mark.machines())
              .setFounders(mark.founders())
              .setFastFailover(mark.fastFailover())
              .setMachinesStopped(mark.machinesStopped())
              .setWaits(
                  mark.condition() == StateCondition.WAITING_IN_DISPUTE
                      || mark.condition() == StateCondition.OVERRULED)
              .setFault(fault(mark.condition()))
              .addAllVersions(write(mark.versions()))
              .setTypes(mark.versions().types())
              .setUnchecked(mark.versions().isUnchecked())
              .setHosting(io.github.skywalker.proto.Hosting.valueOf(mark.hosting().name())));
    }
    for (Heartbeats.Advance advance : beat.advances()) {
      out.addAdvancedGroups(advance.group())
          .addAdvancedChosenUpTo(advance.chosenUpTo())
          .addAdvancedStoredUpTo(advance.storedUpTo());
    }
    return out;
  }

  /** Returns the contents of the sender's disk, as text that is safe for logs and terminals. */
  public static String readContents(Heartbeat heartbeat) {
    String text = heartbeat.getDiskContents();
    return text.length() <= MAX_CONTENTS && PRINTABLE.matchesAllOf(text) ? text : "";
  }

  /** Returns the space that the sender of a heartbeat has for a larger state. */
  public static FullDisks.Space readSpace(Heartbeat heartbeat) {
    if (heartbeat.getDiskFull()) {
      return FullDisks.Space.FULL;
    }
    return heartbeat.getDiskTight() ? FullDisks.Space.TIGHT : FullDisks.Space.AMPLE;
  }

  public static FullTargets readFullTargets(Heartbeat beat) {
    return new FullTargets(beat.getAllTargetsFull(), beat.getFullTargetsList());
  }

  private static io.github.skywalker.proto.LinkReport.Builder write(LinkReport links) {
    var out =
        io.github.skywalker.proto.LinkReport.newBuilder()
            .addAllCut(links.cut())
            .putAllDelayMillis(links.delayMillis())
            .setSlow(links.isSlow())
            .setCatchingUp(links.isCatchingUp());
    for (int peer : links.reached()) {
      out.addReached(peer).addRoundTripMicros(links.roundTripMicros().getOrDefault(peer, 0));
    }
    return out;
  }

  private static List<MachineVersionMark> write(VersionReport versions) {
    if (versions.isNone()) {
      return List.of();
    }
    return versions.supported().max(versions.reached()).byMachine().keySet().stream()
        .map(machine ->
            MachineVersionMark.newBuilder()
                .setMachine(machine)
                .setSupported(versions.supported().get(machine))
                .setReached(versions.reached().get(machine))
                .build())
        .toList();
  }

  /** Encodes the answer to a heartbeat. */
  public static Envelope write(Heartbeats.Grant grant) {
    return Envelope.newBuilder()
        .setGrant(
            io.github.skywalker.proto.Grant.newBuilder()
                .setSentNanos(grant.sentNanos())
                .setToBoot(grant.toBoot())
                .setLeaseNanos(grant.leaseNanos())
                .setStamp(MessageCodec.write(grant.stamp()))
                .setDigest(grant.changeNumber())
                .setWallMillis(grant.wallMillis()))
        .build();
  }

  /** Decodes a heartbeat. */
  public static Heartbeats.Heartbeat read(Heartbeat in) throws MalformedMessageException {
    if (in.getMarksCount() > Heartbeats.MAX_GROUPS) {
      throw new MalformedMessageException(
          "a heartbeat with more than " + Heartbeats.MAX_GROUPS + " groups", null);
    }
    List<Heartbeats.GroupProgress> marks = new ArrayList<>(in.getMarksCount());
    for (GroupMark mark : in.getMarksList()) {
      marks.add(
          new Heartbeats.GroupProgress(
              mark.getGroup(),
              mark.getChosenUpTo(),
              participation(mark),
              mark.getMachinesCount() == 0
                  ? Collections.emptySet()
                  : new TreeSet<>(mark.getMachinesList()),
              mark.getFounders(),
              hosting(mark),
              mark.getFastFailover(),
              mark.getVersionsCount() == 0 && mark.getTypes() == 0
                  ? VersionReport.NONE
                  : readVersions(mark),
              mark.getMachinesStopped(),
              condition(mark),
              mark.getStoredUpTo()));
    }
    return new Heartbeats.Heartbeat(
        in.getSentNanos(),
        in.getDigest(),
        marks,
        readAdvances(in),
        in.getMasterPriority(),
        read(in.getLinks()),
        read(in.getMasters()));
  }

  private static List<Heartbeats.Advance> readAdvances(Heartbeat in)
      throws MalformedMessageException {
    int count = in.getAdvancedGroupsCount();
    boolean hasStored = in.getAdvancedStoredUpToCount() > 0;
    if (count > Heartbeats.MAX_ADVANCES
        || in.getAdvancedChosenUpToCount() != count
        || (hasStored && in.getAdvancedStoredUpToCount() != count)) {
      throw new MalformedMessageException("a heartbeat with an impossible list of advances", null);
    }
    List<Heartbeats.Advance> advances = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      advances.add(
          new Heartbeats.Advance(
              in.getAdvancedGroups(i),
              in.getAdvancedChosenUpTo(i),
              hasStored ? in.getAdvancedStoredUpTo(i) : Heartbeats.Advance.NO_HINT));
    }
    return advances;
  }

  private static MasterReport read(io.github.skywalker.proto.MasterReport in)
      throws MalformedMessageException {
    if (in.getLed() < 0 || in.getTakersCount() > MAX_LINKS) {
      throw new MalformedMessageException("a heartbeat with an impossible report of masters", null);
    }
    return new MasterReport(in.getLed(), new TreeSet<>(in.getTakersList()));
  }

  private static LinkReport read(io.github.skywalker.proto.LinkReport in)
      throws MalformedMessageException {
    if (in.getReachedCount() + in.getCutCount() + in.getDelayMillisCount() > MAX_LINKS) {
      throw new MalformedMessageException(
          "a heartbeat with more than " + MAX_LINKS + " links", null);
    }
    Map<Integer, Integer> roundTrips = new TreeMap<>();
    for (int i = 0; i < Math.min(in.getReachedCount(), in.getRoundTripMicrosCount()); i++) {
      if (in.getRoundTripMicros(i) > 0) {
        roundTrips.put(in.getReached(i), in.getRoundTripMicros(i));
      }
    }
    return new LinkReport(
        new TreeSet<>(in.getReachedList()),
        new TreeSet<>(in.getCutList()),
        new TreeMap<>(in.getDelayMillisMap()),
        in.getSlow(),
        in.getCatchingUp(),
        roundTrips);
  }

  private static VersionReport readVersions(GroupMark group) {
    Map<Integer, Integer> supported = new TreeMap<>();
    Map<Integer, Integer> reached = new TreeMap<>();
    for (MachineVersionMark mark : group.getVersionsList()) {
      supported.put(mark.getMachine(), mark.getSupported());
      reached.put(mark.getMachine(), mark.getReached());
    }
    return new VersionReport(
        MachineVersions.of(supported),
        MachineVersions.of(reached),
        group.getTypes(),
        group.getUnchecked());
  }

  private static GroupMark.Fault fault(StateCondition condition) {
    return switch (condition) {
      case WAITING -> GroupMark.Fault.WAITING;
      case IN_DISPUTE, WAITING_IN_DISPUTE -> GroupMark.Fault.DISPUTED;
      case OVERRULED, FAULTY -> GroupMark.Fault.FAULTY;
      case INTACT, HANGS, UNKNOWN, NONE -> GroupMark.Fault.NO_FAULT;
    };
  }

  private static StateCondition condition(GroupMark mark) {
    return switch (mark.getFault()) {
      case WAITING -> StateCondition.WAITING;
      case DISPUTED ->
          mark.getWaits() ? StateCondition.WAITING_IN_DISPUTE : StateCondition.IN_DISPUTE;
      case FAULTY -> mark.getWaits() ? StateCondition.OVERRULED : StateCondition.FAULTY;
      case UNRECOGNIZED -> StateCondition.UNKNOWN;
      case NO_FAULT -> mark.getMachinesStopped() ? StateCondition.HANGS : StateCondition.INTACT;
    };
  }

  private static Hosting hosting(GroupMark mark) {
    return switch (mark.getHosting()) {
      case OPEN, NOT_TOLD, UNRECOGNIZED -> Hosting.OPEN;
      case LEADING -> Hosting.LEADING;
      case REMOVED -> Hosting.REMOVED;
    };
  }

  private static Participation participation(GroupMark mark) {
    if (mark.getEnded()) {
      return Participation.ENDED;
    }
    return mark.getLearnsOnly() ? Participation.LEARNS : Participation.VOTES;
  }

  /** Decodes the answer to a heartbeat. */
  public static Heartbeats.Grant read(io.github.skywalker.proto.Grant in) {
    return new Heartbeats.Grant(
        in.getSentNanos(),
        in.getToBoot(),
        in.getLeaseNanos(),
        MessageCodec.read(in.getStamp()),
        in.getDigest(),
        in.getWallMillis());
  }
}
