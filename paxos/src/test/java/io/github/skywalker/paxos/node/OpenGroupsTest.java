package io.github.skywalker.paxos.node;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OpenGroupsTest {

  @Test
  void aGroupThatIsOpenedDuringALookUpCountsAsAbsent() {
    Map<Integer, Group> opening = new HashMap<>();
    opening.put(7, null); // As in that race, get finds nothing, and containsKey then finds the id.

    assertNull(new OpenGroups(ChangedGroups.unobserved(), opening).readOnly().get(7));
  }
}
