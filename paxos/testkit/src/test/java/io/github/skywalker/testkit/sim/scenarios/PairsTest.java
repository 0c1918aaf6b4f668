package io.github.skywalker.testkit.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairsTest {

  private final Figures figures = new Figures();
  private final Pairs pairs = new Pairs(figures);

  private void happen(Feature... features) {
    List.of(features).forEach(feature -> figures.count(feature.figure()));
  }

  private List<String> reached() {
    pairs.count();
    return figures.counts().keySet().stream().filter(Pairs::isPair).toList();
  }

  @Test
  void aPairIsMissingUntilBothPartsHaveHappened() {
    happen(Feature.FEEDS, Feature.TIME);
    figures.count("kills");
    pairs.noteFaults();

    assertEquals(
        List.of("pair: feeds + kills", "pair: feeds + time", "pair: time + kills"), reached());
    assertFalse(Pairs.unexpected(figures).contains("feeds + time is missing"));
    assertTrue(Pairs.unexpected(figures).contains("feeds + sessions is missing"));
  }

  @Test
  void twoFaultsAreAPair() {
    figures.count("kills");
    figures.count("partitions");
    pairs.noteFaults();

    assertEquals(List.of("pair: kills + partitions"), reached());
  }

  @Test
  void theTableNamesTheMissingPairsAndTheFeaturesOfDifferentNodes() {
    String table = Pairs.table(figures);

    assertTrue(table.contains("ephemeral nodes + throwing releases is missing"));
    assertTrue(table.contains("wipes + surges: an ephemeral node never keeps its name"));
    assertTrue(
        table.contains("older format + wrong decisions: a decision needs the newest format"));
  }

  @Test
  void theEmptiedDisksOfARestoreAreNoFault() {
    pairs.noteFaults();
    happen(Feature.BACKUPS);
    figures.count("emptied disks");

    assertEquals(List.of(), reached());
  }

  @Test
  void theOlderFormatMeetsOnlyTheFeaturesBeforeTheUpgrade() {
    happen(Feature.OLDER_FORMAT, Feature.FEEDS);
    pairs.noteOlderFormat();
    happen(Feature.TIME);

    assertEquals(List.of("pair: feeds + older format", "pair: feeds + time"), reached());
  }

  @Test
  void anImpossiblePairHasAReasonAndMustNotHappen() {
    assertTrue(
        Pairs.table(figures).contains("ephemeral nodes + wipes: an ephemeral node never keeps"));
    assertFalse(Pairs.unexpected(figures).contains("ephemeral nodes + wipes is missing"));

    happen(Feature.EPHEMERAL_NODES, Feature.WIPES);
    pairs.count();

    assertTrue(
        Pairs.unexpected(figures).contains("ephemeral nodes + wipes is listed as impossible"));
  }
}
