package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.commands.RepliesCodec;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A question to a managed group: reads that a server has routed here. The group answers those whose
 * slots it serves.
 */
public final class RoutedReads {

  static final byte FORMAT = 'R';

  /** The group leaves the further reads of a series unanswered after this many bytes of replies. */
  private static final int SERIES_BYTES = 32 << 10;

  /** The group leaves further series unanswered after this many bytes of replies. */
  private static final int ANSWER_BYTES = 512 << 10;

  /** The meaning of the words of a read. */
  public enum Kind {
    /** A read-only command, with its reply in RESP2. */
    RESP2,
    RESP3,
    /** Keys. Each one gets an integer reply with its token for {@link Proposal#watch}. */
    WATCH,
    /** The SHA-1 of a script. The reply is its text or a null. */
    SCRIPT,
    /** No words. The reply is the number of keys in the slot. */
    COUNT_KEYS,
    /** A decimal number. The reply has at most that many keys of the slot. */
    LIST_KEYS
  }

  /**
   * One read.
   *
   * @param scope see {@link SlotScope}
   */
  public record Read(Kind kind, int scope, int database, byte[][] words) {

    public int bytes() {
      return Proposal.sizeOf(words) + 4 * words.length;
    }
  }

  /**
   * The answer to a question.
   *
   * @param series for the first series, at least one, the replies to their first reads. The replies
   *     end before a read whose slot the group does not serve, or which only the log can answer.
   * @param owned the slots of the group; empty unless a read has the scope {@link
   *     SlotScope#EACH_READ}
   * @param state the state of the group, if it has met a slot that it does not serve
   * @param position the place of the reads among the {@link GroupEvents}
   */
  public record Answer(
      List<Series> series, BitSet owned, @Nullable SlotState state, long position) {}

  /** The replies to some reads, and a {@link CommandReport} for each. */
  public record Series(Replies replies, List<byte[]> reports) {}

  private RoutedReads() {}

  /** Encodes a question. The reads of a series are executed in their order. */
  public static byte[] encode(List<List<Read>> series) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeByte(FORMAT);
    out.writeInt(series.size());
    for (List<Read> reads : series) {
      out.writeInt(reads.size());
      for (Read read : reads) {
        out.writeUTF(read.kind().name());
        out.writeShort(read.scope());
        out.writeByte(read.database());
        out.writeInt(read.words().length);
        Arrays.stream(read.words()).forEach(word -> Encoding.write(out, word));
      }
    }
    return out.toByteArray();
  }

  private static List<Read> readSeries(ByteArrayDataInput in) {
    List<Read> reads = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      Read read =
          new Read(
              Kind.valueOf(in.readUTF()), in.readShort(), in.readByte(), new byte[in.readInt()][]);
      Arrays.setAll(read.words(), word -> Encoding.read(in));
      reads.add(read);
    }
    return reads;
  }

  /** Answers a question after its first byte. No execution may run meanwhile. */
  static byte[] answer(ByteArrayDataInput in, Database database, long position) throws IOException {
    SlotState state = database.summary().slots();
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    boolean wantsSlots = false;
    boolean hasRefused = false;
    long bytes = 0;
    for (int left = in.readInt(); left > 0 && bytes < ANSWER_BYTES; left--) {
      Replies replies = new Replies();
      List<byte[]> reports = new ArrayList<>();
      for (Read read : readSeries(in)) {
        wantsSlots |= read.scope() == SlotScope.EACH_READ;
        if (state == null || !SlotScope.isServed(read.scope(), state)) {
          hasRefused = true;
          break;
        }
        CommandReport report = new CommandReport(database.settings());
        replies.writtenTo(report.caller(Proposal.ANONYMOUS));
        if (replies.countedBytes() > SERIES_BYTES || !run(read, database, replies)) {
          break;
        }
        reports.add(report.encode());
      }
      bytes += replies.bytes().size();
      out.writeBoolean(true);
      RepliesCodec.write(replies, out);
      reports.forEach(report -> Encoding.write(out, report));
    }
    out.writeBoolean(false);
    SlotState.write(wantsSlots && state != null ? state.owned() : new BitSet(), out);
    Encoding.writeState(out, hasRefused ? state : null);
    out.writeLong(position);
    return out.toByteArray();
  }

  private static boolean run(Read read, Database database, Replies out) throws IOException {
    byte[][] words = read.words();
    out.begin(read.kind() == Kind.RESP3);
    out.allow(DataLimits.REPLY_BYTES);
    switch (read.kind()) {
      case RESP2, RESP3 -> {
        CommandSpec spec = requireNonNull(DataCommands.find(words[0]));
        if (!database.read(spec, read.database(), words, read.kind() == Kind.RESP3, true, out)) {
          return false;
        }
      }
      case WATCH -> {
        out.arrayOf(words.length);
        for (byte[] key : words) {
          out.integer(database.watch(read.database(), key));
        }
        out.finish();
      }
      case SCRIPT -> {
        out.bulk(database.script(Bytes.text(words[0])));
        out.finish();
      }
      case COUNT_KEYS -> {
        out.integer(database.countKeysInSlot(read.scope()));
        out.finish();
      }
      case LIST_KEYS -> {
        out.bulks(database.keysInSlot(read.scope(), Integer.parseInt(Bytes.text(words[0]))));
        out.finish();
      }
    }
    if (out.bytes().size() - out.start(out.count() - 1) > RoutedProposal.REPLY_BYTES) {
      out.removeLast();
      boolean isCommand = read.kind() == Kind.RESP2 || read.kind() == Kind.RESP3;
      if (isCommand && database.notes().containsKey(ReplicaStatus.FEED_NOTE)) {
        return false; // A proposal can have longer replies.
      }
      out.error(
          "ERR the reply exceeds the limit of "
              + RoutedProposal.REPLY_BYTES
              + " bytes; ask for less at once");
      out.finish();
    }
    return true;
  }

  public static Answer decode(byte[] answer) {
    ByteArrayDataInput in = ByteStreams.newDataInput(answer);
    List<Series> series = new ArrayList<>();
    while (in.readBoolean()) {
      Replies replies = RepliesCodec.read(in);
      List<byte[]> reports = new ArrayList<>();
      while (reports.size() < replies.count()) {
        reports.add(Encoding.read(in));
      }
      series.add(new Series(replies, reports));
    }
    return new Answer(series, SlotState.readSlots(in), Encoding.readState(in), in.readLong());
  }
}
