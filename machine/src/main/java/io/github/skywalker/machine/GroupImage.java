package io.github.skywalker.machine;

import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a group after one instance. Each checkpoint contains it.
 *
 * @param instance the last executed instance
 * @param membership the membership after the instance
 * @param master the last executed mastership; null if there was none
 * @param masterBallot the ballot of that mastership; {@link Ballot#ZERO} if there was none
 * @param origins the last executed entry of every origin, by node id
 * @param time the {@link Timestamp} of the group; 0 if it has none
 * @param versions the versions that the machines have reached
 * @param tokenBase see {@link BuiltInState#tokenBase}
 * @param lacksFeed the {@link Marks#lacksFeed mark} of the last batch
 * @param decidedAt the instance of the last {@link Entry#DECISION} that has counted; 0 for none
 */
public record GroupImage(
    long instance,
    Membership founding,
    Membership membership,
    @Nullable Master master,
    Ballot masterBallot,
    SortedMap<Integer, OriginTable.Row> origins,
    long time,
    MachineVersions versions,
    long tokenBase,
    boolean lacksFeed,
    long decidedAt) {

  private static final byte FORMAT = 1;

  private static final byte FORMAT_WITH_TIME = 2;

  /** The format of a state in which a machine has a version or a description. */
  private static final byte FORMAT_WITH_VERSIONS = 3;

  private static final byte FORMAT_WITH_BASE = 4;

  /** Like {@link #FORMAT_WITH_BASE}, for a group without a feed. */
  private static final byte FORMAT_WITHOUT_FEED = 5;

  private static final byte FORMAT_WITH_DECISION = 6;

  /**
   * Copies {@code origins}, and checks that the components are consistent.
   *
   * @throws IllegalArgumentException if no group can have this state
   */
  public GroupImage {
    if (instance < 1
        || time < 0
        || tokenBase < 0
        || decidedAt < 0
        || decidedAt > instance
        || founding.version() != 0
        || founding.members().isEmpty()
        || membership.members().isEmpty()
        || membership.version() > instance
        || (master != null && (master.version() < 1 || master.version() > instance))
        || (master == null) != masterBallot.isZero()) {
      throw new IllegalArgumentException(
          String.format(
              "Inconsistent group state at instance %s: %s, master %s",
              instance, membership, master));
    }
    for (Map.Entry<Integer, OriginTable.Row> row : origins.entrySet()) {
      if (row.getKey() < 1 || row.getValue().boot() < 1 || row.getValue().sequence() < 1) {
        throw new IllegalArgumentException("Invalid row in the table of origins: " + row);
      }
    }
    origins = Collections.unmodifiableSortedMap(new TreeMap<>(origins));
  }

  /** Returns the state of a group with its founders as members, no master and no entries. */
  public static GroupImage ofFounders(
      long instance, Membership founding, long time, MachineVersions versions) {
    return new GroupImage(
        instance,
        founding,
        founding,
        null,
        Ballot.ZERO,
        new TreeMap<>(),
        time,
        versions,
        0,
        false,
        0);
  }

  /** Returns the state with which a copy of this group begins. */
  public GroupImage copyFor(Membership first, long base) {
    SortedMap<Integer, OriginTable.Row> none = new TreeMap<>();
    return new GroupImage(
        instance, first, first, null, Ballot.ZERO, none, time, versions, base, false, 0);
  }

  /** Encodes the state for {@link #decode}. Equal states have equal bytes. */
  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      byte format = format();
      out.writeByte(format);
      if (format >= FORMAT_WITH_TIME) {
        out.writeLong(time);
      }
      if (format >= FORMAT_WITH_VERSIONS) {
        byte[] encoded = versions.encode();
        out.writeInt(encoded.length);
        out.write(encoded);
      }
      if (format >= FORMAT_WITH_BASE) {
        out.writeLong(tokenBase);
      }
      if (format >= FORMAT_WITH_DECISION) {
        out.writeLong(decidedAt);
        out.writeBoolean(lacksFeed);
      }
      out.writeLong(instance);
      write(out, founding);
      write(out, membership);
      out.writeBoolean(master != null);
      if (master != null) {
        write(out, master.member());
        out.writeLong(master.version());
        out.writeLong(masterBallot.epoch());
        out.writeLong(masterBallot.round());
        out.writeInt(masterBallot.node());
        out.writeInt(masterBallot.boot());
      }
      out.writeInt(origins.size());
      for (Map.Entry<Integer, OriginTable.Row> row : origins.entrySet()) {
        out.writeInt(row.getKey());
        out.writeInt(row.getValue().boot());
        out.writeLong(row.getValue().sequence());
      }
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return bytes.toByteArray();
  }

  /** Returns the oldest format that can hold this state. */
  private byte format() {
    if (decidedAt != 0) {
      return FORMAT_WITH_DECISION;
    } else if (lacksFeed) {
      return FORMAT_WITHOUT_FEED;
    } else if (tokenBase != 0) {
      return FORMAT_WITH_BASE;
    } else if (!versions.isEmpty()) {
      return FORMAT_WITH_VERSIONS;
    }
    return time == 0 ? FORMAT : FORMAT_WITH_TIME;
  }

  private static void write(DataOutputStream out, Membership membership) throws IOException {
    out.writeLong(membership.version());
    writeMembers(out, membership);
  }

  /** Writes a membership without its version. The state records of the log use this too. */
  public static void writeMembers(DataOutputStream out, Membership membership) throws IOException {
    out.writeInt(membership.members().size());
    for (Member member : membership.members()) {
      write(out, member);
    }
  }

  private static void write(DataOutputStream out, Member member) throws IOException {
    out.writeInt(member.nodeId());
    out.writeUTF(member.host());
    out.writeInt(member.port());
  }

  /**
   * Reads the bytes that {@link #encode} has written. Checks every byte.
   *
   * @throws MalformedValueException if the bytes are not a valid state
   */
  public static GroupImage decode(byte[] bytes) throws MalformedValueException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      byte format = in.readByte();
      if (format < FORMAT || format > FORMAT_WITH_DECISION) {
        throw new MalformedValueException(
            "group state has format "
                + format
                + ", but this version reads only formats up to "
                + FORMAT_WITH_DECISION);
      }
      long time = format >= FORMAT_WITH_TIME ? in.readLong() : 0;
      MachineVersions versions =
          format >= FORMAT_WITH_VERSIONS
              ? MachineVersions.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())))
              : MachineVersions.NONE;
      long tokenBase = format >= FORMAT_WITH_BASE ? in.readLong() : 0;
      boolean hasDecision = format >= FORMAT_WITH_DECISION;
      long decidedAt = hasDecision ? in.readLong() : 0;
      boolean lacksFeed = hasDecision ? in.readBoolean() : format == FORMAT_WITHOUT_FEED;
      long instance = in.readLong();
      Membership founding = readMembers(in, in.readLong());
      Membership membership = readMembers(in, in.readLong());
      Master master = null;
      Ballot masterBallot = Ballot.ZERO;
      if (in.readBoolean()) {
        master = new Master(readMember(in), in.readLong());
        masterBallot = new Ballot(in.readLong(), in.readLong(), in.readInt(), in.readInt());
      }
      SortedMap<Integer, OriginTable.Row> origins = new TreeMap<>();
      int count = in.readInt();
      if (count < 0) {
        throw new IllegalArgumentException("a table of " + count + " origins");
      }
      for (int i = 0; i < count; i++) {
        origins.put(in.readInt(), new OriginTable.Row(in.readInt(), in.readLong()));
      }
      if (in.available() > 0) {
        throw new MalformedValueException(
            "group state is followed by " + in.available() + " extra bytes");
      }
      GroupImage image =
          new GroupImage(
              instance,
              founding,
              membership,
              master,
              masterBallot,
              origins,
              time,
              versions,
              tokenBase,
              lacksFeed,
              decidedAt);
      if (!Arrays.equals(image.encode(), bytes)) { // For example, a member is repeated.
        throw new MalformedValueException("group state differs from the encoding of its content");
      }
      return image;
    } catch (IOException incomplete) {
      throw new MalformedValueException("group state is incomplete: " + incomplete);
    } catch (IllegalArgumentException invalid) {
      throw new MalformedValueException("group state is invalid: " + invalid.getMessage());
    }
  }

  /** Reads the output of {@link #writeMembers}. */
  public static Membership readMembers(DataInputStream in, long version) throws IOException {
    int count = in.readInt();
    if (count < 0 || count > Membership.MAX_MEMBERS) {
      throw new IllegalArgumentException("a membership of " + count + " members");
    }
    TreeSet<Member> members = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      members.add(readMember(in));
    }
    return new Membership(version, members);
  }

  private static Member readMember(DataInputStream in) throws IOException {
    return new Member(in.readInt(), in.readUTF(), in.readInt());
  }
}
