package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RequestBounds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule Q9, with the default limits of a client. */
final class IntakeTest {
  private static final int REQUESTS = 1 << 16;
  private static final int BYTES = 64 << 20;
  private static final GroupKey HEALTHY = GroupKey.of("healthy");

  private long now;
  private final Intake intake =
      new Intake(
          task -> {},
          () -> now,
          new RequestBounds("requests", REQUESTS, BYTES, true),
          0,
          proposals -> {},
          Labels.NONE);

  /** Takes places until one is refused, and returns their number. */
  private int fill(GroupKey group, int bytes, Limits ofProposals) {
    int taken = 0;
    byte[] value = new byte[bytes];
    while (intake.admit(proposal(group, value), ofProposals) == null) {
      taken++;
    }
    return taken;
  }

  private @Nullable ProposeResult ask(GroupKey group, int bytes) {
    PendingQuery query =
        new PendingQuery(
            group,
            GroupRequest.Kind.QUERY,
            0,
            new byte[bytes],
            ReadConsistency.LINEARIZABLE,
            now,
            1,
            new CompletableFuture<>());
    return intake.ask(query, now, queries -> {});
  }

  private Proposal proposal(GroupKey group, byte[] value) {
    return new Proposal(group, value, ProposeOptions.DEFAULT, Duration.ofSeconds(10), result -> {});
  }

  private int fill(GroupKey group, int bytes) {
    return fill(group, bytes, Limits.NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1 << 10, 1 << 20})
  void oneGroupGetsExactlyTheLimits(int bytes) {
    assertEquals(bytes == 0 ? REQUESTS : BYTES / bytes, fill(HEALTHY, bytes));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16 << 10})
  void twentyGroupsThatTakeAllTheyCanLeavePlacesForAnother(int bytes) {
    for (int dead = 1; dead <= 20; dead++) {
      assertTrue(fill(GroupKey.of(dead), bytes) > 0);
    }
    assertTrue(fill(HEALTHY, 1_000) >= 100);
  }

  @Test
  void anyNumberOfStalledGroupsLeavesTheReserveToAGroupThatAnswers() {
    for (int dead = 1; dead <= 1_000; dead++) {
      assertNull(ask(GroupKey.of(dead), 1));
    }
    assertNull(ask(HEALTHY, 1));
    assertNull(ask(HEALTHY, 1));
    now += Intake.STALL_NANOS;
    intake.releaseQueries(HEALTHY, 1, 1, true);
    for (int dead = 1; dead <= 1_000; dead++) {
      fill(GroupKey.of(dead), 1);
    }
    assertTrue(fill(HEALTHY, 1) > 1_800);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void allGroupsTogetherExceedTheLimitsByAQuarterAtMost(int bytes) {
    int taken = 0;
    for (int group = 1; group <= 1_000; group++) {
      taken += fill(GroupKey.of(group), bytes);
    }
    assertEquals(Math.min(REQUESTS, BYTES / bytes) * 5 / 4, taken);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100_000, 1_000_000, BYTES / 8})
  void noProposalIsRefusedWhileItsGroupHasRoom(int bytes) {
    byte[] value = new byte[bytes];
    for (int round = 0; round < 100; round++, now += Intake.STALL_NANOS / 10) {
      for (int id = 1; id <= 10 * round; id++) {
        GroupKey group = GroupKey.of(id);
        if (intake.hasRoom(group)) {
          assertNull(intake.admit(proposal(group, value), Limits.NONE));
        }
      }
    }
  }

  @Test
  void aGroupWithStalledQueriesHasNoRoomInTheReserve() {
    assertNull(ask(HEALTHY, 1));
    fill(GroupKey.of(1), 1);
    now += Intake.STALL_NANOS;

    assertFalse(intake.hasRoom(HEALTHY));
    assertFalse(intake.dependsOnOthers(HEALTHY), "the end of its query brings room");
    intake.releaseQueries(HEALTHY, 1, 1, false);
    assertTrue(intake.hasRoom(HEALTHY));
  }

  @Test
  void theBoundsOfAGroupCountItsProposalsOnly() {
    assertNull(ask(HEALTHY, 5_000));
    assertEquals(100, fill(HEALTHY, 1, new Limits(100, 1_000)));
    assertEquals(10, fill(GroupKey.of(1), 100, new Limits(100, 1_000)));
    assertNull(ask(HEALTHY, 1));

    Proposal ended = proposal(HEALTHY, new byte[1]);
    ended.end(ProposeResult.of(Status.CANCELLED, ""));
    assertNull(intake.release(List.of(ended)));
    assertEquals(1, fill(HEALTHY, 1, new Limits(100, 1_000)));
  }
}
