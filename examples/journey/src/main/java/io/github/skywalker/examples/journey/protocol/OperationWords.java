package io.github.skywalker.examples.journey.protocol;

import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The words that follow JOURNEY for the operations of the library. */
public final class OperationWords {

  /** {@code JOURNEY ON id operation …} passes an operation to a witness. */
  public static final String ON_NODE = "ON";

  /** The words that are not the wire name of their operation in capitals. */
  private static final Map<String, String> SHORT =
      Map.of(
          "masters",
          "MASTER",
          "transfer-master",
          "TRANSFER",
          "add-member",
          "ADD",
          "remove-member",
          "REMOVE",
          "replace-member",
          "REPLACE",
          "finalize-upgrade",
          "FINALIZE");

  private OperationWords() {}

  /** Returns the word of an operation, which servers of all versions know. */
  public static String of(Operation operation) {
    return SHORT.getOrDefault(operation.wireName(), operation.wireName().toUpperCase(Locale.ROOT));
  }

  /** Returns the operation of a word in capitals, or of its name or alias in capitals. */
  public static Optional<Operation> find(String word) {
    return Operations.ALL.stream()
        .filter(each -> of(each).equals(word))
        .findFirst()
        .or(() -> Operations.find(word.toLowerCase(Locale.ROOT)));
  }
}
