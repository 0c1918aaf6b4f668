package io.github.skywalker.paxos.protocol.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Contact;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Progress;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The next step after a decision has named a follower, and overruled all members. Rule I9. */
final class NamedFollowerRemedyTest {
  private static final int FOLLOWER = 4;

  @ParameterizedTest
  @CsvSource({
    "UP, LASTING, INTACT, NONE",
    "UP, LASTING, WAITING, ADD_FOLLOWER",
    "UP, LASTING, FAULTY, RESTORE",
    "DOWN, LASTING, INTACT, START_FOLLOWER",
    "DOWN, UNTIL_STOP, INTACT, RESTORE",
  })
  void aRestoreIsNamedOnlyIfTheStateOfTheFollowerIsLost(
      Contact contact, Tenure tenure, StateCondition state, Remedy expected) {
    List<ReplicaFacts> members =
        Stream.of(1, 2, 3)
            .map(node -> replica(node, Contact.UP, Tenure.LASTING, StateCondition.FAULTY))
            .toList();
    List<ReplicaFacts> followers = List.of(replica(FOLLOWER, contact, tenure, state));

    assertEquals(expected, Remedy.of(new GroupFacts(members, followers, List.of(FOLLOWER)), true));
  }

  private static ReplicaFacts replica(
      int node, Contact contact, Tenure tenure, StateCondition state) {
    return new ReplicaFacts(
        node,
        contact,
        tenure,
        Presence.VOTES,
        state,
        state == StateCondition.INTACT,
        false,
        VersionReport.NONE,
        new Progress(1, 0, 0, 0, true, true));
  }
}
