package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the broken variants of {@link MutantTest} fit the present sources. That test takes
 * minutes, and is not part of every build.
 */
class MutantSourcesTest {

  @Test
  void eachVariantChangesTheSources() throws IOException {
    for (Mutant mutant : Mutants.all()) {
      assertFalse(MutantLoader.sources(mutant).isEmpty(), mutant::name);
    }
  }

  /** A replacement can use members that the sources have lost. */
  @Test
  @Tag("extended")
  void eachVariantCompiles(@TempDir Path directory) throws IOException {
    assertAll(
        Mutants.all().stream()
            .map(mutant ->
                () ->
                    assertDoesNotThrow(
                        () -> MutantLoader.of(mutant, directory).close(), mutant.name())));
  }
}
