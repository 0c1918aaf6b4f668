package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.*;
import io.github.skywalker.testkit.*;
import java.util.*;
import org.junit.jupiter.api.Test;

/** Shows that the simulator finds a machine whose replicas differ. */
class AccountsTest {

  /** Returns the id of a user, and creates an account if the user has none. */
  static class Accounts implements StateMachine {
    private final Map<String, UUID> ids = new HashMap<>();

    @Override
    public Object execute(Execution execution) {
      String user = new String(execution.copyValue(), UTF_8);
      return ids.computeIfAbsent(user, any -> UUID.randomUUID()); // Wrong: differs on each node.
    }
  }

  @Test
  void theWrongMachineIsCaught() {
    assertThrows(
        SimulationFailure.class,
        () ->
            Simulation.run(
                1, Accounts::new, random -> ("user " + random.nextInt(9)).getBytes(UTF_8)));
  }
}
