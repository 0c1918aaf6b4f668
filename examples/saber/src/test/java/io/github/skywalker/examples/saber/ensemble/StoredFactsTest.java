package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Membership;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the directory of server 1, a founder of three, with other files. */
class StoredFactsTest {

  @TempDir Path directory;

  @BeforeEach
  void found() throws IOException {
    Identity.createFounder(settings(1, 3)).noteFile();
  }

  private Settings settings(int myid, int servers) throws IOException {
    ConfigFile file = new ConfigFile();
    file.set("dataDir", directory.toString());
    file.set("myid", Integer.toString(myid));
    for (int id = 1; id <= servers; id++) {
      file.set("server." + id, "127.0.0.1:" + (2880 + id));
    }
    return Settings.of(file);
  }

  private Identity restart(int servers) throws IOException {
    Identity identity = Identity.read(settings(1, servers)).orElseThrow();
    identity.noteFile();
    return identity;
  }

  private boolean hasNewFile(Identity identity, int members) throws IOException {
    identity.compareFile(Membership.founding(settings(1, members).members()));
    return identity.hasNewFile();
  }

  @Test
  void aFileIsNewUntilTheMembersHaveFollowedItAndALaterReconfigDoesNotMakeItNewAgain()
      throws IOException {
    assertTrue(hasNewFile(restart(5), 3));
    assertTrue(hasNewFile(restart(5), 3));
    assertFalse(hasNewFile(restart(5), 5));
    assertFalse(hasNewFile(restart(5), 3));
  }

  @Test
  void theFirstFileIsNewAgainIfTheServerWasStoppedBeforeItSawTheChange() throws IOException {
    assertTrue(hasNewFile(restart(5), 3));
    assertTrue(hasNewFile(restart(3), 5));
  }

  @Test
  void aCopyOfAnotherServersDirectoryMustBeEmptied() {
    IOException refusal = assertThrows(IOException.class, () -> Identity.read(settings(2, 3)));
    assertTrue(refusal.getMessage().contains("server 1 still exists, empty it"));
  }
}
