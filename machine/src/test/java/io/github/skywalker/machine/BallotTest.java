package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class BallotTest {
  @Test
  void sharedBallotsThatDifferInOneComponentAreNotConfused() {
    for (int n = 1; n < 5_000; n++) {
      assertEquals(new Ballot(n, 1, 1, 1), Ballot.shared(n, 1, 1, 1));
      assertEquals(new Ballot(1, n, 1, 1), Ballot.shared(1, n, 1, 1));
      assertEquals(new Ballot(1, 1, n, 1), Ballot.shared(1, 1, n, 1));
      assertEquals(new Ballot(1, 1, 1, n), Ballot.shared(1, 1, 1, n));
    }
  }
}
