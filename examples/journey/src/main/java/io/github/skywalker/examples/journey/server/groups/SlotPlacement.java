package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The slots of the groups, and the servers that hold them. Groups count from 0. Thread: any. */
public interface SlotPlacement {
  /** Returns the number of groups, with those that a resharding creates or ends. */
  int groupCount();

  /** Returns all slots with their groups, in ascending order. */
  List<SlotPlan.Range> ranges();

  /** Returns the group that serves a slot; empty while the slot is moving. */
  OptionalInt groupOf(int slot);

  /** Returns all servers, with those that hold no group. A witness is not a server. */
  Collection<Member> servers();

  Collection<Member> members(int group);

  Optional<Member> master(int group);

  /** Whether this server is master of a group at this moment. */
  boolean leads(int group);

  boolean answers(Member server);

  /** Whether commands of a group are refused, because it has lost its majority. */
  boolean isDown(int group);

  boolean isHealthy(int group);

  /** Returns a number that rises with important changes. */
  long epoch();

  /** Returns the sum of the last instances of all groups. */
  long offset();

  /** Returns the texts in the log of a group, as far as this server knows them. */
  Map<String, String> notes(int group);

  /** Returns the id of a group in the library; empty while it is unknown. */
  OptionalInt id(int group);

  /** Whether a group with an id exists. A resharding deletes it some time after it has ended. */
  boolean exists(int id);

  /** Whether this server announces its client port even if that is the default one. */
  boolean announcesDefaultPort();

  /** Whether all servers do so. Otherwise a server without an announcement has the default port. */
  boolean allAnnounceTheirPorts();
}
