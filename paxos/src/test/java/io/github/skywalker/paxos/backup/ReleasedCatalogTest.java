package io.github.skywalker.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogNode.Departure;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build reads the ephemeral nodes and the departures in the catalogs of released
 * versions. The public API shows neither, and a node that starts replaces both in its row. {@code
 * ReleasedManagedWriter} describes and writes the data.
 */
final class ReleasedCatalogTest {

  private static final int STOPPED = 2;
  private static final int EPHEMERAL = 3;

  @TempDir Path directory;

  /** The catalogs of the nodes, by their places. */
  private final List<CatalogCopy> copies = new ArrayList<>();

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-managed").filter(each -> Releases.formatOf(each) >= 6);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aCheckpointHoldsTheEphemeralNodeThatLeaves(Path release) throws IOException {
    read(release);

    CatalogImage checkpoint = copies.get(0).getImage();

    assertOneNodeIsEphemeral(checkpoint);
    assertEquals(Departure.LEAVING, row(checkpoint, EPHEMERAL).getDeparture());
    assertEquals(Departure.STAYS, row(checkpoint, STOPPED).getDeparture());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theLogHoldsTheReturnOfThatNodeAndTheStopOfAnother(Path release) throws IOException {
    read(release);
    SortedMap<Integer, CatalogCopy> byId = new TreeMap<>();
    copies.forEach(copy -> byId.put(copy.getNode(), copy));

    CatalogImage replayed = new CatalogRecovery(byId).former();

    assertOneNodeIsEphemeral(replayed);
    assertEquals(Departure.STAYS, row(replayed, EPHEMERAL).getDeparture());
    assertEquals(Departure.STOPPED, row(replayed, STOPPED).getDeparture());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theBackupHoldsTheEphemeralNode(Path release) throws IOException {
    read(release);

    assertOneNodeIsEphemeral(new BackupReader(directory.resolve("backup")).catalog());
  }

  private void assertOneNodeIsEphemeral(CatalogImage catalog) {
    for (int place = 0; place < copies.size(); place++) {
      assertEquals(place == EPHEMERAL, row(catalog, place).getEphemeral(), "place " + place);
    }
  }

  private CatalogNode row(CatalogImage catalog, int place) {
    return catalog.getNodesList().stream()
        .filter(node -> node.getMember().getNode() == copies.get(place).getNode())
        .findAny()
        .orElseThrow();
  }

  private void read(Path release) throws IOException {
    Releases.unpack(release, directory);
    for (int place = 0; place <= EPHEMERAL; place++) {
      try (SurvivingNode node = new SurvivingNode(directory.resolve("node-" + place))) {
        copies.add(CatalogRecovery.copyOf(node));
      }
    }
  }
}
