package io.github.skywalker.paxos.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The names of operations that were renamed after a release. */
class OperationNamesTest {

  @Test
  void aReleasedNameStaysAnAliasAndIsSentToNodes() {
    Map.of("can-stop", "check-stop", "transfer-master", "move-master", "balance", "share-masters")
        .forEach((released, present) -> {
          Operation operation = Operations.named(present);
          assertSame(operation, Operations.named(released));
          assertEquals(present, operation.name());
          assertEquals(released, operation.wireName());
        });
  }
}
