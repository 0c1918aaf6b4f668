package io.github.skywalker.machine;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.feed.FullTargets;
import io.github.skywalker.util.ByteReader;
import io.github.skywalker.util.ByteWriter;
import io.github.skywalker.util.Invariant;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes values. A value is a format version, a {@linkplain Value.Kind#code kind}, and
 * then
 *
 * <ul>
 *   <li>for a batch: in format 3 the marks, from format 2 on the time, and then runs of entries
 *       with the same origin, the same boot count and consecutive sequence numbers. A run is node,
 *       boot count, first sequence number and number of entries, and then for each entry: flags,
 *       machine id, fence (only with the flag {@link #FENCED}), request id (only with the flag
 *       {@link #REQUEST}), length, payload.
 *   <li>for a membership change: expected version, node, boot count, request number, number of
 *       steps, and then for each step: its type and parameters.
 *   <li>for a master entry: node, lease in nanoseconds, ballot, and in format 2 the base of tokens.
 * </ul>
 *
 * <p>Numbers are varints: seven bits in each byte, the lowest bits first. The flags also hold the
 * {@link EntryChecks}. Unknown flags are refused, so a new flag needs a new format of the nodes.
 */
final class ValueCodec {

  private static final byte FORMAT = 1;

  /** The format of batches with a time or a request id, and of master entries with a base. */
  private static final byte FORMAT_WITH_TIME = 2;

  /**
   * The format of batches whose {@link Marks} have shortages: their flags, the number of full
   * targets, and four bytes for each. The rest is as in format 2.
   */
  private static final byte FORMAT_WITH_MARKS = 3;

  /** The bit in the first byte of a batch for {@link Marks#isFormat9}. */
  private static final int FORMAT_9 = 0x40;

  /** The bit in that byte for {@link Marks#lacksFeed}. */
  private static final int LACKS_FEED = 0x20;

  private static final int DISK_FULL = 1;
  private static final int ALL_TARGETS_FULL = 2;

  private static final int FENCED = 1;

  /** The entry has a request id. Only in format 2. */
  private static final int REQUEST = 2;

  /** The flags, the machine and the length of an entry take one byte each, at least. */
  private static final int MIN_ENTRY_BYTES = 3;

  private static final Value.Kind[] KINDS = Value.Kind.values();

  private ValueCodec() {}

  static Value noop() {
    return new Value(Value.Kind.NOOP, new byte[] {FORMAT, Value.Kind.NOOP.code}, 0, null);
  }

  /** Reads the kind and the time of a valid value. */
  static Value withoutContent(byte[] value) {
    ByteReader in = new ByteReader(value, 2);
    var _ = getMarks(value, in);
    return new Value(kindOf(value[1]), value, formatOf(value) == FORMAT ? 0 : get(in), null);
  }

  static Marks marksOf(byte[] value) {
    return getMarks(value, new ByteReader(value, 2));
  }

  private static int formatOf(byte[] value) {
    return value[0] & ~(FORMAT_9 | LACKS_FEED);
  }

  private static Marks getMarks(byte[] value, ByteReader in) {
    boolean isFormat9 = (value[0] & FORMAT_9) != 0;
    boolean lacksFeed = (value[0] & LACKS_FEED) != 0;
    if (formatOf(value) != FORMAT_WITH_MARKS) {
      return new Marks(false, FullTargets.NONE, isFormat9, lacksFeed);
    }
    int flags = getInt(in);
    if ((flags & ~(DISK_FULL | ALL_TARGETS_FULL)) != 0) {
      throw new IllegalArgumentException("the unknown marks " + flags);
    }
    List<Integer> targets = new ArrayList<>();
    for (int left = getInt(in); left > 0; left--) {
      targets.add(in.getInt());
    }
    return new Marks(
        (flags & DISK_FULL) != 0,
        new FullTargets((flags & ALL_TARGETS_FULL) != 0, targets),
        isFormat9,
        lacksFeed);
  }

  private static void putMarks(ByteWriter out, Marks marks) {
    FullTargets full = marks.fullTargets();
    out.putVarint((marks.isDiskFull() ? DISK_FULL : 0) | (full.isAll() ? ALL_TARGETS_FULL : 0));
    out.putVarint(full.checksums().size());
    full.checksums().forEach(out::putInt);
  }

  private static int sizeOfMarks(Marks marks) {
    int targets = marks.fullTargets().checksums().size();
    return 1 + size(targets) + targets * Integer.BYTES;
  }

  static Value batch(List<Entry> entries, long time, Marks marks) {
    if (entries.isEmpty() && time == 0) {
      throw new IllegalArgumentException("A batch without a time needs at least one entry");
    }
    boolean isMarked = marks.hasShortages();
    boolean isExtended = isMarked || time != 0 || hasRequest(entries);
    int size = 2 + (isMarked ? sizeOfMarks(marks) : 0) + (isExtended ? size(time) : 0);
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (startsRun(entries, i)) {
        size += size(entry.node()) + size(entry.boot()) + size(entry.sequence());
        size += size(runLength(entries, i));
      }
      size += size(entry);
    }
    // The exact size, so that the bytes of a large value are not copied again.
    byte[] bytes = new byte[size];
    ByteWriter out = new ByteWriter(bytes);
    byte format = isExtended ? FORMAT_WITH_TIME : FORMAT;
    int bits = (marks.isFormat9() ? FORMAT_9 : 0) | (marks.lacksFeed() ? LACKS_FEED : 0);
    out.put((byte) ((isMarked ? FORMAT_WITH_MARKS : format) | bits));
    out.put(Value.Kind.BATCH.code);
    if (isMarked) {
      putMarks(out, marks);
    }
    if (isExtended) {
      out.putVarint(time);
    }
    // The entries of the value refer to its bytes, so the arrays of the proposals can be freed.
    Entry[] copies = new Entry[entries.size()];
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (startsRun(entries, i)) {
        out.putVarint(entry.node());
        out.putVarint(entry.boot());
        out.putVarint(entry.sequence());
        out.putVarint(runLength(entries, i));
      }
      RequestId request = entry.request();
      out.putVarint(
          (entry.fence() == 0 ? 0 : FENCED)
              | (request == null ? 0 : REQUEST)
              | entry.checks().flags());
      out.putVarint(entry.machine());
      if (entry.fence() != 0) {
        out.putVarint(entry.fence());
      }
      if (request != null) {
        out.putVarint(request.millis());
        out.putLong(request.random());
      }
      out.putVarint(entry.length());
      copies[i] = entry.copiedTo(bytes, out.position());
      out.put(entry.bytes(), entry.offset(), entry.length());
    }
    Invariant.check(out.position() == size, "An encoded batch is shorter than its computed size");
    return new Value(Value.Kind.BATCH, bytes, time, List.of(copies));
  }

  /** Returns how many bytes an entry takes in a batch, without the header of its run. */
  static int size(Entry entry) {
    RequestId request = entry.request();
    return 1
        + (request == null ? 0 : size(request.millis()) + Long.BYTES)
        + size(entry.machine())
        + (entry.fence() != 0 ? size(entry.fence()) : 0)
        + size(entry.length())
        + entry.length();
  }

  private static boolean hasRequest(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).request() != null) {
        return true;
      }
    }
    return false;
  }

  private static boolean startsRun(List<Entry> entries, int i) {
    return i == 0 || !follows(entries.get(i - 1), entries.get(i));
  }

  private static int runLength(List<Entry> entries, int start) {
    int end = start + 1;
    while (end < entries.size() && follows(entries.get(end - 1), entries.get(end))) {
      end++;
    }
    return end - start;
  }

  private static boolean follows(Entry one, Entry next) {
    return one.node() == next.node()
        && one.boot() == next.boot()
        && one.sequence() + 1 == next.sequence();
  }

  static Value change(Value.Change change) {
    int size = 64;
    for (MembershipChange step : change.steps()) {
      size += 32 + 4 * hostOf(step).length();
    }
    byte[] buffer = new byte[size];
    ByteWriter out = new ByteWriter(buffer);
    out.put(FORMAT);
    out.put(Value.Kind.CHANGE.code);
    out.putVarint(change.expected());
    out.putVarint(change.node());
    out.putVarint(change.boot());
    out.putVarint(change.number());
    out.putVarint(change.steps().size());
    for (MembershipChange step : change.steps()) {
      switch (step) {
        case MembershipChange.Add(Member added) -> {
          out.put((byte) 0);
          put(out, added);
        }
        case MembershipChange.Remove(int node) -> {
          out.put((byte) 1);
          out.putVarint(node);
        }
        case MembershipChange.Replace(int node, Member by) -> {
          out.put((byte) 2);
          out.putVarint(node);
          put(out, by);
        }
      }
    }
    return new Value(Value.Kind.CHANGE, Arrays.copyOf(buffer, out.position()), 0, change);
  }

  private static String hostOf(MembershipChange step) {
    if (step instanceof MembershipChange.Add add) {
      return add.member().host();
    }
    return step instanceof MembershipChange.Replace replace ? replace.by().host() : "";
  }

  static Value mastership(Value.Mastership mastership) {
    byte[] buffer = new byte[64];
    ByteWriter out = new ByteWriter(buffer);
    out.put(mastership.tokenBase() == 0 ? FORMAT : FORMAT_WITH_TIME);
    out.put(Value.Kind.MASTER.code);
    out.putVarint(mastership.node());
    out.putVarint(mastership.leaseNanos());
    out.putVarint(mastership.ballot().epoch());
    out.putVarint(mastership.ballot().round());
    out.putVarint(mastership.ballot().node());
    out.putVarint(mastership.ballot().boot());
    if (mastership.tokenBase() != 0) {
      out.putVarint(mastership.tokenBase());
    }
    return new Value(Value.Kind.MASTER, Arrays.copyOf(buffer, out.position()), 0, mastership);
  }

  static Value decode(byte[] bytes) throws MalformedValueException {
    ByteReader in = new ByteReader(bytes, 0);
    try {
      int format = in.get() & ~(FORMAT_9 | LACKS_FEED);
      if (format < FORMAT || format > FORMAT_WITH_MARKS) {
        throw new MalformedValueException(
            "value has format "
                + format
                + ", but this version reads only formats up to "
                + FORMAT_WITH_MARKS);
      }
      Value value = decode(kindOf(in.get()), format != FORMAT, bytes, in);
      if (in.hasRemaining()) {
        throw new MalformedValueException(
            "value is followed by " + in.remaining() + " extra bytes");
      }
      return value;
    } catch (BufferUnderflowException incomplete) {
      throw new MalformedValueException(
          "value is incomplete: it ends after " + bytes.length + " bytes");
    } catch (IllegalArgumentException invalid) {
      throw new MalformedValueException("value contains " + invalid.getMessage());
    }
  }

  private static Value.Kind kindOf(byte code) {
    for (Value.Kind kind : KINDS) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new IllegalArgumentException("the unknown kind " + code);
  }

  private static Value decode(Value.Kind kind, boolean hasTime, byte[] bytes, ByteReader in)
      throws MalformedValueException {
    boolean hasTokenBase = kind == Value.Kind.MASTER && bytes[0] == FORMAT_WITH_TIME;
    if (bytes[0] != FORMAT && kind != Value.Kind.BATCH && !hasTokenBase) {
      throw new MalformedValueException("value of kind " + kind + " has a time or marks");
    }
    return switch (kind) {
      case BATCH -> {
        if (formatOf(bytes) == FORMAT_WITH_MARKS && !getMarks(bytes, in).hasShortages()) {
          throw new MalformedValueException("value of format 3 has no marks");
        }
        long time = hasTime ? get(in) : 0;
        List<Entry> entries =
            time != 0 && !in.hasRemaining()
                ? List.of()
                : entries(bytes, FENCED | EntryChecks.FLAGS | (hasTime ? REQUEST : 0), in);
        if (formatOf(bytes) == FORMAT_WITH_TIME && time == 0 && !hasRequest(entries)) {
          throw new MalformedValueException(
              "value of format 2 has neither a time nor a request id");
        }
        yield new Value(kind, bytes, time, entries);
      }
      case CHANGE -> new Value(kind, bytes, 0, change(bytes, in));
      case MASTER -> new Value(kind, bytes, 0, mastership(in, hasTokenBase));
      case NOOP -> new Value(kind, bytes, 0, null);
    };
  }

  private static Value.Mastership mastership(ByteReader in, boolean hasTokenBase) {
    int node = getInt(in);
    long leaseNanos = get(in);
    Ballot ballot = Ballot.shared(get(in), get(in), getInt(in), getInt(in));
    long tokenBase = hasTokenBase ? get(in) : 0;
    if (hasTokenBase && tokenBase <= 0) {
      throw new IllegalArgumentException("the base " + tokenBase + " for tokens");
    }
    return new Value.Mastership(node, leaseNanos, ballot, tokenBase);
  }

  private static List<Entry> entries(byte[] bytes, int knownFlags, ByteReader in)
      throws MalformedValueException {
    ArrayList<Entry> entries = new ArrayList<>(0);
    do {
      int node = getInt(in);
      int boot = getInt(in);
      long sequence = get(in);
      int count = getInt(in);
      if (node < 1 || boot < 1 || sequence < 1 || count < 1) {
        throw new MalformedValueException(
            String.format(
                "run of entries has an invalid header: node %s, boot count %s, sequence number"
                    + " %s, %s entries",
                node, boot, sequence, count));
      }
      if (sequence > Long.MAX_VALUE - count) {
        throw new MalformedValueException("run of entries exceeds the highest sequence number");
      }
      entries.ensureCapacity(entries.size() + Math.min(count, in.remaining() / MIN_ENTRY_BYTES));
      for (int i = 0; i < count; i++) {
        int flags = getInt(in);
        if ((flags & ~knownFlags) != 0) {
          throw new MalformedValueException("entry has unknown flags " + flags);
        }
        int machine = getInt(in);
        long fence = (flags & FENCED) != 0 ? get(in) : 0;
        RequestId request = (flags & REQUEST) != 0 ? new RequestId(get(in), in.getLong()) : null;
        int length = getInt(in);
        int offset = in.skip(length);
        entries.add(
            new Entry(
                node,
                boot,
                sequence + i,
                machine,
                fence,
                bytes,
                offset,
                length,
                request,
                EntryChecks.ofFlags(flags)));
      }
    } while (in.hasRemaining());
    return List.copyOf(entries);
  }

  private static Value.Change change(byte[] bytes, ByteReader in) throws MalformedValueException {
    long expected = get(in);
    int node = getInt(in);
    int boot = getInt(in);
    long number = get(in);
    int count = getInt(in);
    List<MembershipChange> steps = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte type = in.get();
      switch (type) {
        case 0 -> steps.add(new MembershipChange.Add(getMember(bytes, in)));
        case 1 -> steps.add(new MembershipChange.Remove(getInt(in)));
        case 2 -> steps.add(new MembershipChange.Replace(getInt(in), getMember(bytes, in)));
        default ->
            throw new MalformedValueException(
                "membership change has a step of the unknown type " + type);
      }
    }
    return new Value.Change(expected, node, boot, number, List.copyOf(steps));
  }

  private static Member getMember(byte[] bytes, ByteReader in) {
    int id = getInt(in);
    int length = getInt(in);
    String host = new String(bytes, in.skip(length), length, StandardCharsets.UTF_8);
    return new Member(id, host, getInt(in));
  }

  private static void put(ByteWriter out, Member member) {
    byte[] host = member.host().getBytes(StandardCharsets.UTF_8);
    out.putVarint(member.nodeId());
    out.putVarint(host.length);
    out.put(host, 0, host.length);
    out.putVarint(member.port());
  }

  /** Returns how many bytes {@link ByteWriter#putVarint} writes. */
  private static int size(long number) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(number | 1);
    return (bits + 6) / 7;
  }

  private static long get(ByteReader in) {
    long number = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      byte next = in.get();
      number |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        if (number < 0) {
          throw new IllegalArgumentException("a negative number");
        }
        return number;
      }
    }
    throw new IllegalArgumentException("a number of more than 64 bits");
  }

  private static int getInt(ByteReader in) {
    long number = get(in);
    if (number > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("a number of more than 31 bits");
    }
    return (int) number;
  }
}
