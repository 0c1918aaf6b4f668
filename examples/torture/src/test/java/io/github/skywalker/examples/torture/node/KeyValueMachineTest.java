package io.github.skywalker.examples.torture.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.torture.history.OperationKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the state machine of the nodes. */
class KeyValueMachineTest {

  private final KeyValueMachine machine = new KeyValueMachine();

  private static Execution at(long instance, byte[] value) {
    return Execution.of(0, instance, 1, ByteBuffer.wrap(value).asReadOnlyBuffer(), Instant.EPOCH);
  }

  private static byte[] command(OperationKind kind, String value, String expected, int padding) {
    return new Command(kind, "k", value, expected, padding).encode();
  }

  @Test
  void commandsChangeTheValueOfAKey() throws Exception {
    machine.execute(at(1, command(OperationKind.APPEND, "a", "", 0)));
    machine.execute(at(1, command(OperationKind.APPEND, "b", "", 1000)));
    assertEquals("a b", machine.get("k"));
    assertEquals(
        true,
        KeyValueMachine.isMismatch(
            machine.execute(at(2, command(OperationKind.CAS, "c", "a", 0)))));
    assertEquals(
        false,
        KeyValueMachine.isMismatch(
            machine.execute(at(3, command(OperationKind.CAS, "c", "a b", 0)))));
    assertEquals("c", machine.get("k"));
    machine.execute(at(4, command(OperationKind.WRITE, "d", "", 0)));
    assertEquals("d", machine.get("k"));
  }

  @Test
  void theDigestDependsOnTheOrderOfCommands() throws Exception {
    KeyValueMachine other = new KeyValueMachine();
    machine.execute(at(1, command(OperationKind.WRITE, "a", "", 0)));
    machine.execute(at(2, command(OperationKind.WRITE, "b", "", 0)));
    other.execute(at(1, command(OperationKind.WRITE, "b", "", 0)));
    other.execute(at(2, command(OperationKind.WRITE, "a", "", 0)));
    assertNotEquals(machine.digest(), other.digest());
    assertNotEquals(machine.stateHash(), other.stateHash());
  }

  @Test
  void aDamagedValueIsRefused() {
    byte[] value = command(OperationKind.WRITE, "a", "", 1000);
    value[value.length - 10] ^= 1;
    assertThrows(IOException.class, () -> machine.execute(at(1, value)));
  }

  @Test
  void aLoadedCheckpointGivesTheSameDigestAsTheExecution(@TempDir Path directory) throws Exception {
    machine.execute(at(1, command(OperationKind.WRITE, "a", "", 0)));
    try (Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture()) {
      machine.execute(at(2, command(OperationKind.APPEND, "b", "", 0)));
      snapshot.writeTo(directory);
    }
    KeyValueMachine other = new KeyValueMachine();
    other.execute(at(1, command(OperationKind.WRITE, "gone", "", 0)));
    other.checkpoint().orElseThrow().restore(1, directory);
    assertEquals("a", other.get("k"));
    other.execute(at(2, command(OperationKind.APPEND, "b", "", 0)));
    assertEquals(machine.digest(), other.digest());
    assertEquals(machine.stateHash(), other.stateHash());
  }

  @Test
  void anEarlierInstanceIsRefused() throws Exception {
    machine.execute(at(2, command(OperationKind.WRITE, "a", "", 0)));
    assertThrows(
        IOException.class, () -> machine.execute(at(1, command(OperationKind.WRITE, "b", "", 0))));
  }
}
