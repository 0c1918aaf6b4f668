package io.github.skywalker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a correct machine passes, and that typical errors of machines are found. */
@ExtendWith(SilencedLogs.class)
class SimulationKitTest {

  /** Counts votes, correctly. The subclasses have one error each. */
  static class Votes implements StateMachine, StreamCheckpoint {
    final Map<String, Integer> votes = new TreeMap<>();
    int total;

    @Override
    public Object execute(Execution execution) {
      total++;
      return votes.merge(UTF_8.decode(execution.value()).toString(), 1, Integer::sum) + "/" + total;
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] state = (votes + " " + total).getBytes(UTF_8);
      return Optional.of(() -> state);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      Map<String, Integer> held = new TreeMap<>(votes);
      int heldTotal = total;
      return out -> {
        out.writeInt(heldTotal);
        out.writeInt(held.size());
        for (Map.Entry<String, Integer> each : held.entrySet()) {
          out.writeUTF(each.getKey());
          out.writeInt(each.getValue());
        }
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      votes.clear();
      total = in.readInt();
      int size = in.readInt();
      for (int i = 0; i < size; i++) {
        votes.put(in.readUTF(), in.readInt());
      }
    }
  }

  private static byte[] vote(RandomGenerator random) {
    return ("option " + random.nextInt(20)).getBytes(UTF_8);
  }

  private static SimulationOptions.Builder small(Supplier<StateMachine> machine) {
    return SimulationOptions.builder(machine, SimulationKitTest::vote)
        .operations(60)
        .faults(5)
        .duration(Duration.ofSeconds(2));
  }

  private static SimulationFailure failureOf(Supplier<StateMachine> machine) {
    SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> Simulation.run(1, small(machine).build()));
    return failure;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aCorrectMachinePasses(long seed) {
    SimulationReport report = Simulation.run(seed, Votes::new, SimulationKitTest::vote);

    assertTrue(report.executions() > 100, report::toString);
    assertTrue(report.checkpointsLoaded() > 0, report::toString);
    assertEquals(List.of(), report.unchecked());
  }

  @Test
  void aMachineThatThrowsIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public Object execute(Execution execution) {
                if (votes.size() == 15) {
                  throw new IllegalStateException("too many options");
                }
                return super.execute(execution);
              }
            });

    assertContains(failure.error(), "throws java.lang.IllegalStateException: too many options");
  }

  @Test
  void aMachineThatReadsTheClockIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public Object execute(Execution execution) {
                return super.execute(execution) + " at " + System.currentTimeMillis();
              }
            });

    assertContains(failure.error(), "returns another output than node");
  }

  @Test
  void aMachineWithRandomNumbersIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public Object execute(Execution execution) {
                total += ThreadLocalRandom.current().nextInt(1000);
                return "OK";
              }
            });

    assertContains(failure.error(), "has another state than node");
  }

  /** Returns the number of calls in this process, and not the one of this machine. */
  private static final class SharedCount implements StateMachine {
    private static final AtomicInteger CALLS = new AtomicInteger();

    @Override
    public Object execute(Execution execution) {
      return CALLS.incrementAndGet();
    }
  }

  @Test
  void aMachineWithAStaticFieldIsFound() {
    assertContains(failureOf(SharedCount::new).error(), "returns another output than node");
  }

  /** Without its own hashCode, the place of an object in a hash table differs between replicas. */
  private static final class Option {
    final String name;

    Option(String name) {
      this.name = name;
    }
  }

  @Test
  void aMachineThatDependsOnTheOrderOfAHashTableIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              final Set<Option> options = new HashSet<>();

              @Override
              public Object execute(Execution execution) {
                options.add(new Option(UTF_8.decode(execution.value()).toString()));
                return options.iterator().next().name;
              }
            });

    assertContains(failure.error(), "returns another output than node");
  }

  @Test
  @Tag("extended")
  void aFieldThatIsMissingInTheCheckpointIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public void restoreStream(DataInputStream in) throws IOException {
                super.restoreStream(in);
                total = 0;
              }
            });

    assertContains(failure.error(), "the checkpoint of instance");
  }

  @Test
  @Tag("extended")
  void stateThatSurvivesTheLoadingOfACheckpointIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public void restoreStream(DataInputStream in) throws IOException {
                Map<String, Integer> before = new TreeMap<>(votes);
                super.restoreStream(in);
                before.forEach(votes::putIfAbsent);
              }
            });

    assertContains(failure.error(), "the checkpoint of instance");
  }

  @Test
  @Tag("extended")
  void aCheckpointThatContainsLaterChangesIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              @Override
              public StreamWriter captureStream() {
                return out -> super.captureStream().writeTo(out);
              }
            });

    assertContains(failure.error(), "the checkpoint of instance");
  }

  @Test
  void aMachineThatKeepsTheBufferOfAValueIsFound() {
    SimulationFailure failure =
        failureOf(() ->
            new Votes() {
              private ByteBuffer last = ByteBuffer.allocate(0);

              @Override
              public Object execute(Execution execution) {
                String before = HexFormat.of().formatHex(copy(last));
                last = execution.value();
                return before;
              }
            });

    assertContains(failure.error(), "returns another output than node");
  }

  /** Returns each output of a batch in the array that a function gives for the total. */
  private static Supplier<StateMachine> inBatches(Supplier<IntFunction<byte[]>> arrays) {
    return () ->
        new Votes() {
          private final IntFunction<byte[]> outputOf = arrays.get();

          @Override
          public Object[] executeAll(List<Execution> executions) {
            Object[] outputs = new Object[executions.size()];
            for (int i = 0; i < outputs.length; i++) {
              var _ = execute(executions.get(i));
              outputs[i] = outputOf.apply(total);
            }
            return outputs;
          }
        };
  }

  @Test
  void aBatchThatWritesItsOutputsIntoOneArrayIsFound() {
    SimulationFailure failure =
        failureOf(
            inBatches(() -> {
              ByteBuffer shared = ByteBuffer.allocate(Integer.BYTES);
              return total -> shared.putInt(0, total).array();
            }));
    assertContains(failure.error(), "executeAll has written several outputs into one array");

    byte[] constant = {1};
    assertTrue(
        Simulation.run(1, small(inBatches(() -> total -> constant)).build()).executions() > 0);
  }

  private static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  @Test
  void aWrongOutputIsFound() {
    SimulationOptions options =
        small(Votes::new)
            .outputCheck((command, output) -> assertFalse(output.toString().startsWith("3/")))
            .build();

    SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> Simulation.run(1, options));

    assertContains(failure.error(), "the check of an output has failed");
    assertContains(failure.error(), "output   3/");
  }

  @Test
  @Tag("extended")
  void aFailureIsTheSameInEachRunOfItsSeed() {
    Supplier<StateMachine> machine =
        () ->
            new Votes() {
              @Override
              public void restoreStream(DataInputStream in) throws IOException {
                super.restoreStream(in);
                total = 0;
              }
            };

    SimulationFailure failure = failureOf(machine);

    assertContains(failure.getMessage(), "Seed 1: " + failure.error());
    assertTrue(failure.getMessage().endsWith(String.join("\n", failure.trace()) + "\n"));
    assertEquals(failure.getMessage(), failureOf(machine).getMessage());
  }

  @Test
  void theReportNamesTheChecksThatAMachineDoesNotSupport() {
    SimulationReport report =
        Simulation.run(
            1, SimulationOptions.builder(() -> execution -> null, SimulationKitTest::vote).build());

    assertEquals(2, report.unchecked().size());
    assertContains(report.unchecked().get(0), "has no stateDigest()");
    assertContains(report.unchecked().get(1), "has no checkpoint()");
  }

  @Test
  void severalMachinesAndGroupsAreSimulated() {
    SimulationOptions options =
        small(Votes::new)
            .machine(
                directory ->
                    new Votes() {
                      @Override
                      public int machineId() {
                        return 2000;
                      }
                    },
                random -> "other".getBytes(UTF_8))
            .groups(3)
            .nodes(5)
            .build();

    String trace = String.join("\n", Simulation.run(1, options).trace());

    assertContains(trace, "\"other\"");
    assertContains(trace, "\"option ");
    assertContains(trace, "node 5");
  }

  @Test
  void aMachineCanUseTheTimeOfItsGroup() {
    SimulationOptions options =
        small(() ->
                new Votes() {
                  private Instant end = Instant.EPOCH;

                  @Override
                  public boolean usesTime() {
                    return true;
                  }

                  @Override
                  public Object execute(Execution execution) {
                    end = execution.time().plusMillis(100);
                    return end;
                  }

                  @Override
                  public Optional<Instant> wakeUpTime() {
                    return end.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(end);
                  }

                  @Override
                  public void wakeUp(Instant time) {
                    end = Instant.EPOCH;
                    total++;
                  }

                  @Override
                  public Optional<Checkpoint> checkpoint() {
                    return Optional.empty();
                  }
                })
            .build();

    SimulationReport report = Simulation.run(1, options);

    assertTrue(report.executions() > 0, report::toString);
    assertContains(String.join("\n", report.trace()), "wakes up at 2027-01-15T08:00:0");
  }

  @Test
  void twoMachinesWithTheSameIdAreRefused() {
    SimulationOptions.Builder options =
        small(Votes::new).machine(directory -> new Votes(), SimulationKitTest::vote);

    assertContains(
        assertThrows(IllegalArgumentException.class, options::build).getMessage(),
        "Two machines have the id 1001");
  }

  @Test
  void aFactoryThatReturnsTheSameMachineTwiceIsRefused() {
    Votes single = new Votes();

    SimulationFailure failure = failureOf(() -> single);

    assertContains(failure.error(), "returned the same machine twice");
  }

  /** The first machine shows what is supported, and each of the three nodes starts once. */
  @Test
  void aFactoryThatThrowsIsFoundAtTheEndOfTheRunAsWell() {
    AtomicInteger created = new AtomicInteger();
    SimulationOptions options =
        small(
                () -> {
                  if (created.incrementAndGet() > 4) {
                    throw new IllegalStateException("no more machines");
                  }
                  return new Votes();
                })
            .faults(0)
            .build();

    SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> Simulation.run(1, options));

    assertContains(failure.error(), "the creation of a machine throws");
    assertContains(failure.error(), "no more machines");
  }

  static void assertContains(String text, String part) {
    assertTrue(text.contains(part), text);
  }
}
