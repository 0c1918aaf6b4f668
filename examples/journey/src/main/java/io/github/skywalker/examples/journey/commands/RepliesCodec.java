package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Strings;
import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes {@link Replies} for a server that does not hold the group which has produced them. */
public final class RepliesCodec {

  private RepliesCodec() {}

  public static void write(Replies replies, ByteArrayDataOutput out) {
    out.writeUTF(requireNonNullElse(replies.refusal(), ""));
    out.writeBoolean(replies.isAborted());
    out.writeInt(replies.count());
    for (int i = 0; i < replies.count(); i++) {
      write(replies.unserved(i), out);
      out.writeBoolean(replies.isDiscarded(i));
      out.writeInt(replies.end(i) - replies.start(i));
      replies.bytes().copy(replies.start(i), replies.end(i), out::write);
    }
  }

  public static Replies read(ByteArrayDataInput in) {
    String refusal = in.readUTF();
    boolean isAborted = in.readBoolean();
    Replies replies =
        !refusal.isEmpty()
            ? Replies.refused(refusal)
            : isAborted ? Replies.aborted() : new Replies();
    for (int left = in.readInt(); left > 0; left--) {
      if (in.readBoolean()) {
        replies.markBlocked(readUnserved(in));
      }
      boolean isDiscarded = in.readBoolean();
      byte[] reply = new byte[in.readInt()];
      in.readFully(reply);
      replies.bytes().put(reply, 0, reply.length);
      if (isDiscarded) {
        replies.discard();
      } else {
        replies.finish();
      }
    }
    return replies;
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
