package io.github.skywalker.paxos.node.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The limit of these tests is 600,000 bytes. */
class ImportHeapTest implements ImportHeap.Memory {
  private static final List<String> MACHINES = List.of("a machine");

  private final ImportHeap heap = new ImportHeap(this);
  private long live = 100_000;
  private long garbage;
  private int collections;

  @Override
  public long maxBytes() {
    return 900_000;
  }

  @Override
  public long usedBytes() {
    return live + garbage;
  }

  @Override
  public long collections() {
    return collections;
  }

  @Override
  public void collectGarbage() {
    garbage = 0;
    collections++;
  }

  @Test
  void garbageIsCollectedOnlyBeforeARefusal() {
    assertTrue(heap.hasRoomFor(500_000));
    assertEquals(0, collections);

    garbage = 700_000;
    assertTrue(heap.hasRoomFor(500_000));
    assertFalse(heap.hasRoomFor(500_001));
  }

  @Test
  void aStateCountsWithItsRealSize() {
    garbage = 700_000;
    assertTrue(heap.hasRoomFor(20_000));
    heap.hold("a", 1, MACHINES);
    live += 490_000;

    assertFalse(heap.hasRoomFor(20_000));
  }

  @Test
  void aCollectionDuringATrialHidesNoState() {
    garbage = 700_000;
    assertTrue(heap.hasRoomFor(1));
    garbage = 300_000;
    heap.begin("a");
    heap.hold("a", 1, MACHINES);
    collectGarbage();
    live += 510_000;

    assertFalse(heap.hasRoomFor(0));
  }

  @Test
  void aStateThatIsNoLongerOnTheHeapCountsWithItsEstimateUntilItIsReleased() {
    heap.hold("cleared by close", 400_000, MACHINES);
    assertFalse(heap.hasRoomFor(250_000));

    heap.dropAllMachines();
    assertFalse(heap.hasRoomFor(150_000));

    heap.release("cleared by close");
    assertTrue(heap.hasRoomFor(500_000));
  }

  @Test
  void manySmallShardsOnABusyNodeNeedOneCollection() {
    for (int shard = 0; shard < 500; shard++) {
      garbage = 700_000;
      heap.begin("shard " + shard);
      assertTrue(heap.hasRoomFor(10));
      heap.hold("shard " + shard, 10, MACHINES);
      live += 100;
      assertTrue(heap.hasRoomFor(0));
    }
    assertEquals(1, collections);
  }
}
