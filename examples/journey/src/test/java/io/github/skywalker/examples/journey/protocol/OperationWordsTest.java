package io.github.skywalker.examples.journey.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.operations.Operation;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationWordsTest {

  @ParameterizedTest
  @CsvSource({
    "move-master, MOVE-MASTER, TRANSFER",
    "share-masters, SHARE-MASTERS, BALANCE",
    "check-stop, CHECK-STOP, CAN-STOP",
    "add-member, ADD-MEMBER, ADD"
  })
  void anOperationHasItsNameAndItsReleasedWord(String name, String word, String released) {
    assertEquals(Optional.of(name), OperationWords.find(word).map(Operation::name));
    assertEquals(Optional.of(name), OperationWords.find(released).map(Operation::name));
    assertEquals(Optional.of(released), OperationWords.find(word).map(OperationWords::of));
  }

  @Test
  void anotherWordIsNoOperation() {
    assertEquals(Optional.empty(), OperationWords.find("MOVE-MASTERS"));
  }
}
