package io.github.skywalker.paxos.controllers.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SizeCheckTest {
  @Test
  void aNodeWarnsOfMoreGroupsThanItIsKnownToRecoverWith() {
    int withCatalog = SizeCheck.RECOVERING_GROUPS + 1;

    assertEquals(List.of(), SizeCheck.warnings(withCatalog));
    assertTrue(SizeCheck.warnings(withCatalog + 1).get(0).reason().contains("Add nodes"));
  }
}
