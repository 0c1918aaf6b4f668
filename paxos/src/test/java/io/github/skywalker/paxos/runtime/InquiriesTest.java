package io.github.skywalker.paxos.runtime;

import static io.github.skywalker.paxos.runtime.Inquiries.Ending.CLOSED;
import static io.github.skywalker.paxos.runtime.Inquiries.Ending.COMPLETE;
import static io.github.skywalker.paxos.runtime.Inquiries.Ending.LATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.VirtualLoop;
import io.github.skywalker.paxos.runtime.Inquiries.Ending;
import io.github.skywalker.paxos.runtime.Inquiries.Result;
import io.github.skywalker.paxos.runtime.Inquiries.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Questions to the nodes 2 and 3, with a limit of 100 ms and a check every 25 ms. */
class InquiriesTest {

  private static final long MILLI = 1_000_000;
  private static final Timing REPEATED = Timing.repeated(100 * MILLI, 25 * MILLI);
  private static final Timing ONCE = Timing.once(100 * MILLI, 25 * MILLI);
  private static final int BOOT = 7;
  private static final long FIRST = 0x7_0000_0001L;

  private record Sent(long millis, int node, long id) {}

  private final VirtualLoop loop = new VirtualLoop();
  private final Set<Integer> awaited = new TreeSet<>(Set.of(2, 3));
  private final List<Sent> sent = new ArrayList<>();
  private final List<Result<String>> results = new ArrayList<>();
  private Inquiries<String> inquiries = new Inquiries<>(loop, loop, BOOT);

  private void ask(Timing timing) {
    inquiries.ask(
        () -> awaited,
        (node, id) -> sent.add(new Sent(loop.nanos() / MILLI, node, id)),
        timing,
        results::add);
  }

  private List<Long> timesOf(int node) {
    return sent.stream().filter(each -> each.node == node).map(Sent::millis).toList();
  }

  private static Result<String> result(Ending ending, Map<Integer, String> answers) {
    return new Result<>(ending, new TreeMap<>(answers));
  }

  @Test
  void eachQuestionHasItsOwnIdAndAnswers() {
    awaited.remove(3);
    ask(REPEATED);
    ask(REPEATED);
    assertEquals(List.of(new Sent(0, 2, FIRST), new Sent(0, 2, FIRST + 1)), sent);

    inquiries.received(2, FIRST + 1, "second");
    inquiries.received(2, FIRST, "first");

    assertEquals(
        List.of(result(COMPLETE, Map.of(2, "second")), result(COMPLETE, Map.of(2, "first"))),
        results);
  }

  @Test
  void theIdsHaveTheSignOfTheBootCount() {
    inquiries = new Inquiries<>(loop, loop, BOOT | Integer.MIN_VALUE);
    ask(ONCE);

    assertEquals(Long.MIN_VALUE + FIRST, sent.get(0).id);
  }

  @Test
  void aLostQuestionIsRepeatedWithItsIdUntilTheNodeAnswers() {
    ask(REPEATED);
    inquiries.received(2, FIRST, "two");
    loop.advanceMillis(60);
    inquiries.received(3, FIRST, "three");
    loop.advanceMillis(1_000);

    assertEquals(List.of(0L), timesOf(2));
    assertEquals(List.of(0L, 25L, 50L), timesOf(3));
    assertTrue(sent.stream().allMatch(each -> each.id == FIRST));
    assertEquals(List.of(result(COMPLETE, Map.of(2, "two", 3, "three"))), results);
  }

  @Test
  void aLostOrderIsNotRepeated() {
    ask(ONCE);
    loop.advanceMillis(1_000);

    assertEquals(List.of(new Sent(0, 2, FIRST), new Sent(0, 3, FIRST)), sent);
    assertEquals(List.of(result(LATE, Map.of())), results);
  }

  @Test
  void aQuestionEndsAtItsDeadlineAndIgnoresLaterAnswers() {
    ask(REPEATED);
    inquiries.received(2, FIRST, "two");
    loop.advanceMillis(99);
    assertEquals(List.of(), results);

    loop.advanceMillis(1);
    inquiries.received(3, FIRST, "late");
    loop.advanceMillis(1_000);

    assertEquals(List.of(result(LATE, Map.of(2, "two"))), results);
    assertEquals(List.of(0L, 25L, 50L, 75L), timesOf(3));
  }

  @Test
  void onlyTheFirstAnswerOfAnAskedNodeCounts() {
    ask(REPEATED);
    inquiries.received(2, FIRST, "two");
    inquiries.received(2, FIRST, "again");
    inquiries.received(4, FIRST, "not asked");
    assertEquals(List.of(), results);

    inquiries.received(3, FIRST, "three");
    inquiries.received(3, FIRST, "again");

    assertEquals(List.of(result(COMPLETE, Map.of(2, "two", 3, "three"))), results);
  }

  @Test
  void anAnswerToTheProcessBeforeARestartDoesNotCount() {
    awaited.remove(3);
    ask(ONCE);
    inquiries = new Inquiries<>(loop, loop, BOOT + 1);
    ask(ONCE);

    inquiries.received(2, sent.get(0).id, "old");
    inquiries.received(2, sent.get(1).id, "new");

    assertEquals(List.of(result(COMPLETE, Map.of(2, "new"))), results);
  }

  @Test
  void eachCheckUsesTheNodesThatAreAwaitedThen() {
    ask(REPEATED);
    inquiries.received(2, FIRST, "two");
    awaited.remove(3);
    awaited.add(4);
    loop.advanceMillis(25);
    awaited.remove(4);
    loop.advanceMillis(25);

    assertEquals(List.of(0L), timesOf(3));
    assertEquals(List.of(25L), timesOf(4));
    assertEquals(List.of(result(COMPLETE, Map.of(2, "two"))), results);
  }

  @Test
  void aQuestionToNoNodeEndsAtOnce() {
    awaited.clear();
    ask(REPEATED);

    assertEquals(List.of(result(COMPLETE, Map.of())), results);
  }

  @Test
  void aStopEndsEachQuestionOnceWithItsAnswersSoFar() {
    ask(REPEATED);
    ask(REPEATED);
    inquiries.received(2, FIRST, "two");
    sent.clear();

    inquiries.stopAll();
    inquiries.received(3, FIRST, "late");
    loop.advanceMillis(1_000);
    inquiries.stopAll();

    assertEquals(List.of(result(CLOSED, Map.of(2, "two")), result(CLOSED, Map.of())), results);
    assertEquals(List.of(), sent);
  }
}
