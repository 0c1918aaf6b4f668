package io.github.skywalker.paxos.node.peers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.proto.RefusalKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ExclusionReasonsTest {
  private static final Path DATA = Path.of("data");

  @ParameterizedTest
  @EnumSource(names = {"OTHER_DIRECTORY", "LATER_START", "LOG_TOO_SHORT"})
  void eachKindOfNodeGetsItsOwnSteps(RefusalKind kind) {
    ManagedOptions cluster = ManagedOptions.builder().address("db1:7001").join("db1:7001").build();
    NodeOptions managed = NodeOptions.builder().dataDirectory(DATA).managed(cluster).build();
    Member self = new Member(1, "db1", 7001);
    GroupOptions group =
        GroupOptions.builder(0).foundingMembers(List.of(self)).machine(command -> null).build();
    NodeOptions fixed = NodeOptions.builder().dataDirectory(DATA).self(self).group(group).build();

    String ofManaged = new ExclusionReasons(managed).reason(kind, "db1:7001", DATA, "db2:7001");
    String ofStatic = new ExclusionReasons(fixed).reason(kind, "1", DATA, "2");

    assertTrue(ofManaged.contains("with an empty data directory and the same address"), ofManaged);
    assertTrue(ofManaged.contains("skywalker recover-group"), ofManaged);
    assertFalse(ofManaged.contains("replace-member"), ofManaged);
    assertTrue(ofStatic.contains("skywalker replace-member 1"), ofStatic);
  }
}
