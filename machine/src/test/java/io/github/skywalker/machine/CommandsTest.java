package io.github.skywalker.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.github.skywalker.machine.BuiltInState.Verdict;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how the runs in a value are divided, numbered and joined again. Rules E10, K3. */
final class CommandsTest {

  private static final int MACHINE = 100;
  private static final SessionStep STEP = new SessionStep(7, 1, 0, MACHINE);

  private final List<Entry> entries =
      List.of(plain("a"), run("x", "y"), run("b", "", "cd"), plain("e"));
  private final List<Verdict> verdicts =
      List.of(Verdict.EXECUTE, Verdict.SKIP, Verdict.EXECUTE, Verdict.EXECUTE);
  private final Commands commands = Commands.of(entries, verdicts);

  private static Entry plain(String value) {
    return new Entry(1, 1, 1, MACHINE, 0, value.getBytes(UTF_8), 0, value.length());
  }

  private static Entry run(String... values) {
    byte[] bytes =
        RunEntry.encode(
            STEP,
            Stream.of(values).map(ByteString::copyFromUtf8).toList(),
            List.of(),
            String.join("", values).length());
    return new Entry(1, 1, 1, Entry.RUN, 0, bytes, 0, bytes.length);
  }

  private static String text(ByteBuffer payload) {
    return UTF_8.decode(payload).toString();
  }

  @Test
  void aFailureAndASkipCountEachValueOfARunThatIsExecuted() {
    MachineFailure failure =
        new MachineFailedException(
                MachineFailure.of(1, 5, MACHINE, new IllegalStateException()), 2, 6)
            .failure(commands);
    BitSet skipped = Skips.NONE.with(new Skip(5, 4, 6)).indexesIn(5, commands.verdicts());

    assertEquals(List.of(2, 3, 4, 5), failure.numbers());
    assertEquals(
        List.of("cd"), skipped.stream().mapToObj(i -> text(commands.entry(i).payload())).toList());
  }

  @Test
  void theOutputsOfARunAreJoined() {
    List<SessionResult> ofRun =
        LongStream.of(1, 2, 3)
            .mapToObj(n -> new SessionResult(SessionResult.Kind.EXECUTED, 5, n))
            .toList();
    Object[] outputs = {"a", null, ofRun.get(0), ofRun.get(1), ofRun.get(2), "e"};

    assertArrayEquals(
        new Object[] {"a", null, new RunResults(ofRun), "e"},
        commands.byEntry(outputs, entries.size()));
  }

  @Test
  void anIncompleteValueEndsARun() {
    Entry whole = run("ab", "cd");
    for (int length = 0; length < whole.length(); length++) {
      Entry cut = new Entry(1, 1, 1, Entry.RUN, 0, whole.bytes(), 0, length);

      Commands found = Commands.of(List.of(cut), List.of(Verdict.EXECUTE));

      assertEquals(
          length < RunEntry.size(1, 0, 2) ? List.of() : List.of("ab"),
          IntStream.range(0, found.headers().size())
              .mapToObj(i -> text(found.entry(i).payload()))
              .toList());
    }
  }
}
