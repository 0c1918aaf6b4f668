package io.github.skywalker.paxos.managed.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.StepCause;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The instances at which the logs of a backup end. */
final class LogCutTest {
  private static final int A = Catalog.GROUP + 1;
  private static final int B = A + 1;
  private static final int C = A + 2;
  private static final int DELETED = A + 3;
  private static final int NEW = A + 4;

  private final LogCut cut =
      new LogCut(
          CatalogImage.newBuilder()
              .setNextGroup(NEW)
              .addAllGroups(
                  Stream.of(A, B, C)
                      .map(id -> CatalogGroup.newBuilder().setId(id).build())
                      .toList())
              .build());

  private void depends(int group, long instance, int cause, long causeAt) {
    cut.add(
        group,
        instance,
        FeedStep.newBuilder()
            .setCause(StepCause.newBuilder().setGroup(cause).setInstance(causeAt))
            .build());
  }

  private void binds(int group, long instance, FeedStep.Bind.Builder bind) {
    cut.add(group, instance, FeedStep.newBuilder().setBind(bind).build());
  }

  private void assertEnds(long a, long b, long c) {
    assertEquals(Map.of(A, a, B, b, C, c), cut.within(Map.of(A, 100L, B, 100L, C, 100L)));
  }

  @Test
  void aStepWithoutItsCauseIsLeftOutWithAllThatDependsOnIt() {
    depends(A, 40, B, 100);
    depends(C, 90, B, 101);
    depends(A, 60, C, 89);
    depends(A, 70, C, 90);
    depends(B, 100, A, 69);
    assertEnds(69, 100, 89);
  }

  @Test
  void aRingIsFollowedBackAsFarAsNeeded() {
    depends(A, 90, B, 101);
    depends(B, 80, A, 95);
    depends(A, 70, B, 85);
    depends(B, 60, A, 65);
    assertEnds(69, 79, 100);
  }

  @Test
  void changesAfterTheCopyOfTheCatalogAreLeftOut() {
    binds(A, 10, FeedStep.Bind.newBuilder().setTo(NEW));
    binds(B, 20, FeedStep.Bind.newBuilder().setFrom(C));
    depends(C, 30, NEW, 1);
    assertEnds(9, 19, 29);
  }

  @Test
  void aGroupThatTheCatalogHasDeletedLimitsNothing() {
    depends(A, 10, DELETED, 500);
    binds(A, 11, FeedStep.Bind.newBuilder().setFrom(DELETED));
    assertEnds(100, 100, 100);
  }
}
