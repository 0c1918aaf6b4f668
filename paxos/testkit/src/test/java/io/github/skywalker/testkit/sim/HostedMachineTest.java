package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.checks.HostedMachine;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

/** Tests that the wrapper of a user's machine passes on every call. */
class HostedMachineTest {

  /**
   * Otherwise a new method would have its default behaviour, and not that of the user's machine.
   */
  @Test
  void itOverridesEachMethodOfAMachine() {
    for (Method method : StateMachine.class.getMethods()) {
      assertDoesNotThrow(() ->
          HostedMachine.class.getDeclaredMethod(method.getName(), method.getParameterTypes()));
    }
  }
}
