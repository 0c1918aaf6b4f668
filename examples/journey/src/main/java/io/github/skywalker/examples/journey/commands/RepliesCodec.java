package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Strings;
import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes {@link Replies} for a server that does not hold the group which has produced them. */
public final class RepliesCodec {

  private RepliesCodec() {}

  /** Writes everything but {@link Replies#bytes}. */
  public static void writeFrame(Replies replies, ByteArrayDataOutput out) {
    writeHeader(replies, out);
    ByteBuffer ends = ByteBuffer.allocate(Integer.BYTES * replies.count());
    for (int i = 0; i < replies.count(); i++) {
      ends.putInt(replies.end(i));
    }
    out.write(ends.array());
    out.writeBoolean(replies.hasMarks());
    for (int i = 0; replies.hasMarks() && i < replies.count(); i++) {
      write(replies.unserved(i), out);
      out.writeBoolean(replies.isDiscarded(i));
    }
  }

  /** Reads the result of {@link #writeFrame}. The caller adds the bytes. */
  public static Replies readFrame(ByteArrayDataInput in) {
    Replies replies = readHeader(in);
    ByteBuffer ends = ByteBuffer.allocate(Integer.BYTES * in.readInt());
    in.readFully(ends.array());
    boolean hasMarks = in.readBoolean();
    while (ends.hasRemaining()) {
      if (hasMarks) {
        readMarks(in, replies);
      }
      replies.finishAt(ends.getInt());
    }
    return replies;
  }

  /** Writes each reply with its marks, for a group in machine version 0. */
  public static void write(Replies replies, ByteArrayDataOutput out) {
    writeHeader(replies, out);
    for (int i = 0; i < replies.count(); i++) {
      write(replies.unserved(i), out);
      out.writeBoolean(replies.isDiscarded(i));
      out.writeInt(replies.end(i) - replies.start(i));
      replies.bytes().copy(replies.start(i), replies.end(i), out::write);
    }
  }

  public static Replies read(ByteArrayDataInput in) {
    Replies replies = readHeader(in);
    for (int left = in.readInt(); left > 0; left--) {
      readMarks(in, replies);
      byte[] reply = new byte[in.readInt()];
      in.readFully(reply);
      replies.bytes().put(reply, 0, reply.length);
      replies.finish();
    }
    return replies;
  }

  private static void writeHeader(Replies replies, ByteArrayDataOutput out) {
    out.writeUTF(requireNonNullElse(replies.refusal(), ""));
    out.writeBoolean(replies.isAborted());
    out.writeInt(replies.count());
  }

  /** Reads the header up to the number of replies. */
  private static Replies readHeader(ByteArrayDataInput in) {
    String refusal = in.readUTF();
    boolean isAborted = in.readBoolean();
    return !refusal.isEmpty()
        ? Replies.refused(refusal)
        : isAborted ? Replies.aborted() : new Replies();
  }

  private static void readMarks(ByteArrayDataInput in, Replies replies) {
    if (in.readBoolean()) {
      replies.markBlocked(readUnserved(in));
    }
    if (in.readBoolean()) {
      replies.markDiscarded();
    }
  }

  private static void write(Blocking.@Nullable Unserved unserved, ByteArrayDataOutput out) {
    out.writeBoolean(unserved != null);
    if (unserved != null) {
      out.writeInt(unserved.after().size());
      for (StreamId id : unserved.after()) {
        out.writeLong(id.millis());
        out.writeLong(id.sequence());
      }
      out.writeUTF(requireNonNullElse(unserved.error(), ""));
    }
  }

  private static Blocking.Unserved readUnserved(ByteArrayDataInput in) {
    List<StreamId> after = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      after.add(new StreamId(in.readLong(), in.readLong()));
    }
    return new Blocking.Unserved(after, Strings.emptyToNull(in.readUTF()));
  }
}
