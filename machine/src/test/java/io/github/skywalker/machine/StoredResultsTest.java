package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.machine.StoredResults.OfSession;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StoredResultsTest {
  /** Three results of this size fit into the bound. */
  private static final SessionResult LARGE =
      new SessionResult(Kind.EXECUTED, 1, new byte[StoredResults.MAX_LARGE_BYTES / 4]);

  private final StoredResults store = new StoredResults();

  @Test
  void theSessionWithTheOldestNewestResultIsDisplacedFirst() {
    OfSession again = sessionWithResult(1);
    OfSession idle = sessionWithResult(2);
    OfSession emptied = sessionWithResult(3);
    again.forgetUpTo(1);
    again.put(2, 1, LARGE);
    emptied.forgetUpTo(1);
    OfSession fourth = sessionWithResult(4);

    sessionWithResult(5);
    assertNull(idle.get(1));
    assertNotNull(again.get(2));

    sessionWithResult(6);
    assertNull(again.get(2));
    assertNotNull(fourth.get(1));
  }

  @Test
  void resultsWithAndWithoutOutputsKeepTheirOrder() {
    SessionResult cancelled = SessionResult.of(Kind.CANCELLED);
    SessionResult plain = new SessionResult(Kind.EXECUTED, 7, null);
    SessionResult output = new SessionResult(Kind.EXECUTED, 8, new byte[3]);
    OfSession session = store.resultsOf(this, 1);
    session.put(1, 3, plain);
    session.put(4, 1, output);
    session.forgetUpTo(2);
    session.put(6, 1, cancelled);

    assertEquals(Map.of(3L, plain, 4L, output, 6L, cancelled), session.copy());
    for (long sequence = 1; sequence <= 7; sequence++) {
      assertEquals(session.copy().get(sequence), session.get(sequence));
    }
  }

  private OfSession sessionWithResult(long id) {
    OfSession session = store.resultsOf(this, id);
    session.put(1, 1, LARGE);
    return session;
  }
}
