package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static io.github.skywalker.paxos.mistakes.Notes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.Wait;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Mistakes in the commands, outputs and answers of a machine. */
@NullMarked
final class MachineMistakes {
  private MachineMistakes() {}

  /** Runs further code after each correct execution, which gives the output. */
  private static final class Amended extends Notes {
    interface Amendment {
      @Nullable Object after(List<String> notes, Execution execution) throws Exception;
    }

    private final Amendment amendment;

    Amended(Amendment amendment) {
      this.amendment = amendment;
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      var _ = super.execute(execution);
      return amendment.after(notes, execution);
    }
  }

  /** Writes the number of its notes into one array. */
  private static class OneOutput extends Notes {
    private final ByteBuffer output;

    OneOutput(int bytes) {
      this.output = ByteBuffer.allocate(bytes);
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      var _ = super.execute(execution);
      return output.putInt(0, notes.size()).array();
    }
  }

  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  private static final class OneOutputInBatches extends OneOutput {
    OneOutputInBatches() {
      super(Integer.BYTES);
    }

    @Override
    public @Nullable Object[] executeAll(List<Execution> executions) throws Exception {
      return super.executeAll(executions);
    }
  }

  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  private static final class WithoutOutputs extends Notes {
    @Override
    public @Nullable Object[] executeAll(List<Execution> executions) throws Exception {
      return Arrays.copyOf(super.executeAll(executions), 0);
    }
  }

  private static final class OneAnswer extends Notes {
    private final byte[] answer = new byte[1];

    @Override
    public byte[] query(byte[] question) throws Exception {
      if (question.length == 0) {
        return super.query(question);
      }
      answer[0] = question[0];
      return answer;
    }
  }

  private static final class InVersion extends Notes {
    @Override
    public int version() {
      return 1;
    }
  }

  private static GroupType of(Supplier<StateMachine> machines) {
    return group -> group.machine(machines.get());
  }

  private static GroupType amended(Amended.Amendment amendment) {
    return of(() -> new Amended(amendment));
  }

  /** Checks that each of many commands in flight gets its own number. */
  private static void assertOwnOutputs(Service service) {
    List<CompletableFuture<ProposeResult>> calls = new ArrayList<>();
    for (int i = 1; i <= 50; i++) {
      calls.add(service.group().propose(bytes("c" + i)));
    }
    for (int i = 1; i <= 50; i++) {
      byte[] output = service.note("c" + i, calls.get(i - 1).join()).outputBytes();
      assertEquals(i, ByteBuffer.wrap(output).getInt());
    }
  }

  static List<Mistake> all() {
    return List.of(
        Mistake.harmless(
            "each output is written into one array",
            service -> assertOwnOutputs(service.start(of(() -> new OneOutput(Integer.BYTES))))),
        Mistake.harmless(
            "each large output is written into one array",
            service -> assertOwnOutputs(service.start(of(() -> new OneOutput(10_000))))),
        Mistake.harmless(
            "each output of a batch is written into one array",
            service -> assertOwnOutputs(service.start(of(OneOutputInBatches::new)))),
        Mistake.harmless(
            "each answer is written into one array",
            service -> {
              service.start(of(OneAnswer::new));
              var first = service.group().query(bytes("a"));
              var second = service.group().query(bytes("b"));
              assertEquals("ab", text(first.join()) + text(second.join()));
            }),
        Mistake.harmless(
            "an output is a String",
            service -> {
              service.start(amended((notes, execution) -> "done"));
              assertFalse(service.propose("a").isOutputKnown());
            }),
        Mistake.harmless(
            "a machine reads the buffer of its command to the end",
            service ->
                service
                    .start(
                        amended((notes, execution) -> {
                          execution.value().position(execution.value().limit());
                          return null;
                        }))
                    .write(3)),
        Mistake.harmless(
            "a machine leaves its thread interrupted",
            service ->
                service
                    .start(
                        amended((notes, execution) -> {
                          Thread.currentThread().interrupt();
                          return null;
                        }))
                    .write(3)),
        Mistake.stops(
            "a machine throws at an invalid command, after a change",
            "NumberFormatException",
            service -> {
              service.start(
                  amended((notes, execution) ->
                      bytes("" + Integer.parseInt(notes.get(notes.size() - 1).substring(1)))));
              assertEquals(Status.HALTED, service.write(2).propose("text").status());
            }),
        Mistake.stops(
            "a machine writes into the buffer of its command",
            "ReadOnlyBufferException",
            service ->
                service
                    .start(amended((notes, execution) -> execution.value().put(0, (byte) 'x')))
                    .propose("a")),
        Mistake.stops(
            "executeAll forgets its outputs",
            "returned 0 outputs for 1 executions",
            service -> service.start(of(WithoutOutputs::new)).propose("a")),
        Mistake.stops(
            "a machine emits an event without feedOptions",
            "feedOptions",
            service ->
                service
                    .start(
                        amended((notes, execution) -> {
                          execution.effects().emit(bytes("key"), bytes("value"));
                          return null;
                        }))
                    .propose("a")),
        Mistake.stops(
            "a release changes the id of its machine",
            "which the group does not have on this node",
            service -> {
              service.start(of(Notes::new)).write(3);
              service.cluster.stop(1);
              service.start(
                  1,
                  of(() ->
                      new Notes() {
                        @Override
                        public int machineId() {
                          return 1002;
                        }
                      }));
            }),
        Mistake.stops(
            "a node is rolled back below the version of its group",
            "is too old",
            service -> {
              service.correction = place -> of(InVersion::new);
              service.start(of(InVersion::new)).write(1);
              ProposeOptions how = ProposeOptions.DEFAULT.withRequiredVersion(1);
              Wait.seconds(30)
                  .until(() ->
                      service.note("a", service.group().propose(bytes("a"), how).join()).status()
                          == Status.OK);
              service.restart(1, of(Notes::new));
            }),
        Mistake.refused(
            "a query throws",
            "ArrayIndexOutOfBoundsException",
            service -> {
              service.start(
                  of(() ->
                      new Notes() {
                        @Override
                        public byte[] query(byte[] question) {
                          return question.length == 0 ? state() : new byte[question[1]];
                        }
                      }));
              var query = service.write(1).group().query(bytes("a"));
              return "" + assertThrows(CompletionException.class, query::join).getCause();
            }));
  }
}
