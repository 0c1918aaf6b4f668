package io.github.skywalker.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.records.StoredAs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class StoredTypesTest {
  record Add(long amount) implements Command<Long> {}

  @StoredAs("Add")
  record Extended(long amount, @Since(1) String note) implements Command<Long> {}

  @StoredAs("Add")
  record Renamed(long sum) implements Command<Long> {}

  @TempDir Path directory;

  private static void assertFails(String part, Executable check) {
    String message = String.valueOf(assertThrows(AssertionError.class, check).getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void aForbiddenChangeIsNamedAndNeverStored() throws IOException {
    Path file = directory.resolve("resources/types.txt");
    StoredTypes.check(Service.of(Add.class), file, true);
    StoredTypes.check(Service.of(Extended.class), file);

    String problem = "- command Add.amount was removed or renamed";
    assertFails(problem, () -> StoredTypes.check(Service.of(Renamed.class), file));
    assertFails(problem, () -> StoredTypes.check(Service.of(Renamed.class), file, true));
    assertEquals(Service.of(Add.class).describe(), Files.readString(file));

    StoredTypes.check(Service.of(Extended.class), file, true);
    assertFails("Add.note was removed", () -> StoredTypes.check(Service.of(Add.class), file));
  }

  @Test
  void aMissingOrEmptyFileDoesNotPass() throws IOException {
    Path file = directory.resolve("types.txt");
    assertFails("-Dskywalker.storeTypes=true", () -> StoredTypes.check(Service.of(), file));
    assertFalse(Files.exists(file));

    Files.createFile(file);
    assertFails("types.txt: The description", () -> StoredTypes.check(Service.of(), file));
  }
}
