package io.github.skywalker.paxos.runtime.codec;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.runtime.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.proto.Announcements;
import io.github.skywalker.proto.Envelope;
import java.util.ArrayList;
import java.util.List;

/** Converts the message that carries the {@link Message.Chosen} messages of many groups. */
public final class AnnouncementCodec {
  /** The most groups in one message. Each causes a step, and other messages wait for them. */
  public static final int MAX_GROUPS = 256;

  public record Announcement(int group, Message.Chosen chosen) {}

  private AnnouncementCodec() {}

  /** Encodes announcements in the ballots of this process. */
  public static Envelope write(List<Announcement> all) {
    Announcements.Builder out = Announcements.newBuilder();
    for (Announcement each : all) {
      Ballot ballot = each.chosen.ballot();
      out.addGroups(each.group)
          .addEpochs(ballot.epoch())
          .addRounds(ballot.round())
          .addUpTo(each.chosen.upTo())
          .setBoot(ballot.boot());
    }
    return Envelope.newBuilder().setAnnouncements(out).build();
  }

  /** Decodes the announcements of a node. */
  public static List<Announcement> read(int from, Announcements in)
      throws MalformedMessageException {
    int count = in.getGroupsCount();
    if (count > MAX_GROUPS
        || in.getEpochsCount() != count
        || in.getRoundsCount() != count
        || in.getUpToCount() != count) {
      throw new MalformedMessageException("an impossible list of announcements", null);
    }
    List<Announcement> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Ballot ballot = Ballot.shared(in.getEpochs(i), in.getRounds(i), from, in.getBoot());
      all.add(new Announcement(in.getGroups(i), new Message.Chosen(ballot, in.getUpTo(i))));
    }
    return all;
  }
}
