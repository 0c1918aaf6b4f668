package io.github.skywalker.examples.journey.store;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.examples.journey.keyspace.GroupFacts;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a managed group to a server that asks for its status.
 *
 * @param instance the last instance that the replica has executed
 * @param slots null if the server knows this state, or the group has no plan yet
 * @param position the position after that instance; the events can end earlier
 * @param lastMessage no instance between this position and {@code position} has published a message
 * @param endOfFeed the same moment as {@code position} in the feed of the group
 */
public record ReplicaStatus(
    long instance,
    GroupFacts facts,
    @Nullable SlotState slots,
    GroupEvents events,
    long position,
    long lastMessage,
    FeedPosition endOfFeed) {

  static final byte FORMAT = 'S';

  /** The note of a group that has emitted events. Unlike a field, it survives a checkpoint. */
  static final String FEED_NOTE = "feed";

  /**
   * Encodes the question.
   *
   * @param knownVersion the version of the {@link SlotState} that the server has; -1 for none
   * @param delivered the position after which the server needs the events of some kinds
   * @param server see {@link CommandReport#serverOf}
   */
  public static byte[] question(
      long knownVersion, long delivered, Set<GroupEvents.Kind> kinds, long server) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeByte(FORMAT);
    out.writeLong(knownVersion);
    out.writeLong(delivered);
    out.writeLong(server);
    out.writeByte(kinds.size());
    kinds.forEach(kind -> out.writeUTF(kind.name()));
    return out.toByteArray();
  }

  /** Answers a question after its first byte. No execution may run meanwhile. */
  static byte[] answer(ByteArrayDataInput in, Database database, EventLog events) {
    long knownVersion = in.readLong();
    long delivered = in.readLong();
    long server = in.readLong();
    Set<GroupEvents.Kind> kinds = EnumSet.noneOf(GroupEvents.Kind.class);
    for (int left = in.readByte(); left > 0; left--) {
      kinds.add(GroupEvents.Kind.valueOf(in.readUTF()));
    }
    SlotState slots = database.summary().slots();
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeLong(database.executedUpTo());
    GroupFacts facts = GroupFacts.of(database.summary());
    facts.writeTo(out);
    Encoding.writeState(out, slots != null && slots.version() > knownVersion ? slots : null);
    events.since(delivered, kinds, server).writeTo(out);
    out.writeLong(events.position());
    out.writeLong(events.lastMessage());
    out.writeLong(facts.usage().scripts().count());
    out.writeLong(facts.usage().scripts().bytes());
    return out.toByteArray();
  }

  public static ReplicaStatus decode(GroupFeed.Answer answer) {
    ByteArrayDataInput in = ByteStreams.newDataInput(answer.value());
    long instance = in.readLong();
    GroupFacts facts = GroupFacts.read(in);
    SlotState slots = Encoding.readState(in);
    GroupEvents events = GroupEvents.read(in);
    long position = in.readLong();
    long lastMessage = in.readLong();
    facts = facts.with(new Usage.Scripts(in.readLong(), in.readLong()));
    return new ReplicaStatus(
        instance, facts, slots, events, position, lastMessage, answer.position());
  }

  /** Whether the group has begun to emit its events. */
  public boolean hasFeed() {
    return facts.notes().containsKey(FEED_NOTE);
  }
}
