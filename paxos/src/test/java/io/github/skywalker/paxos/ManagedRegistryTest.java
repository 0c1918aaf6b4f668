package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.node.ManagedRegistry;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.MemoryLogStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whether the founder of a recovered group makes its copy after a restart. Rule G6. */
final class ManagedRegistryTest {
  private static final int SOURCE = 1_000_001;
  private static final int COPY = 1_000_002;

  private final LogStore log = new MemoryLogStore();

  /** The same log, after it has found damage that may concern any group. */
  private final LogStore damaged =
      Reflection.newProxy(
          LogStore.class,
          (proxy, method, arguments) ->
              method.getName().equals("damageOf")
                  ? "A batch is damaged."
                  : method.invoke(log, arguments));

  private void writeState(int group, boolean isDropped) throws IOException {
    BuiltInState state = new BuiltInState(Membership.founding(List.of(new Member(1, "db1", 7001))));
    log.append(
        new LogRecordCodec(group, state)
            .of(
                List.of(new Write.Promised(Ballot.ZERO, isDropped, 0)),
                new LogRecordCodec.Stamp(Ballot.ZERO, 0, 0)));
  }

  @Test
  void theCopyIsMadeUntilItHasItsStateRecord() throws IOException {
    writeState(SOURCE, false);
    assertFalse(ManagedRegistry.isCopied(log, SOURCE, COPY));

    writeState(COPY, false);
    assertTrue(ManagedRegistry.isCopied(log, SOURCE, COPY));
    assertTrue(ManagedRegistry.isCopied(damaged, SOURCE, COPY));
  }

  @Test
  void aCopyThatADamagedLogMayHaveLostIsNotRepeated() throws IOException {
    writeState(SOURCE, false);

    IOException refusal =
        assertThrows(IOException.class, () -> ManagedRegistry.isCopied(damaged, SOURCE, COPY));
    assertTrue(refusal.getMessage().contains("the log is damaged"), refusal.getMessage());
  }

  @Test
  void aDamagedLogOpensTheGroupOnceTheSourceIsDeleted() throws IOException {
    writeState(SOURCE, true);

    assertTrue(ManagedRegistry.isCopied(damaged, SOURCE, COPY));
  }
}
