package io.github.skywalker.testkit;

import static io.github.skywalker.testkit.SimulationKitTest.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.testkit.SimulationKitTest.Votes;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests machines that emit and send, in a simulation and with {@link RecordingEffects}. */
@ExtendWith(SilencedLogs.class)
@Tag("extended")
class EffectsTest {

  /** Emits an event at each call. */
  static class Announcer extends Votes {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Object execute(Execution execution) {
      act(execution.effects());
      return super.execute(execution);
    }

    void act(Effects effects) {
      effects.emit(bytes("total"), bytes("" + total));
    }
  }

  /** Greets the group that a command names, and counts the replies. */
  static class Greeter extends Announcer {
    @Override
    public Object execute(Execution execution) {
      Effects effects = execution.effects();
      String command = text(execution.copyValue());
      act(effects);
      if (execution.reply().isPresent()) {
        MessageReply reply = execution.reply().get();
        assertEquals(reply.target().equals("group-2") ? "" : "hello back", text(reply.output()));
        Arrays.fill(reply.output(), (byte) 0);
        return ++total;
      }
      if (execution.sender().isPresent()) {
        return bytes(command + " back");
      }
      int savepoint = effects.savepoint();
      act(effects);
      effects.send(command, bytes("never"));
      effects.rollBack(savepoint);
      assertFalse(effects.send(command, new byte[Effects.MAX_MESSAGE_BYTES + 1]));
      return effects.send(command, bytes("hello"));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  private static SimulationOptions.Builder small(MachineFactory machine) {
    return SimulationOptions.builder(machine, random -> bytes("group-" + random.nextInt(3)))
        .operations(40)
        .faults(5)
        .duration(Duration.ofSeconds(3));
  }

  @Test
  void aMessageToAKeyReachesAShardOfTheSimulation() {
    SimulationOptions options =
        SimulationOptions.builder(
                Greeter::new,
                random -> bytes(Shard.of("accounts", 3, "key-" + random.nextInt(20)).group()))
            .shards("accounts", 3)
            .operations(20)
            .faults(3)
            .duration(Duration.ofSeconds(2))
            .build();

    assertTrue(Simulation.run(1, options).messages() > 0);
  }

  private static String errorOf(SimulationOptions.Builder options) {
    SimulationOptions few = options.faults(0).operations(12).build();
    return assertThrows(SimulationFailure.class, () -> Simulation.run(1, few)).error();
  }

  @Test
  void managedGroupsExchangeMessagesAndReplies() {
    SimulationReport report =
        Simulation.run(1, small(directory -> new Greeter()).managed(true).groups(2).build());
    assertTrue(report.messages() > 10 && report.events() > 3 * report.messages(), report::toString);
    String trace = String.join("\n", report.trace());
    assertContains(trace, "\"hello\" from group-0");
    assertContains(trace, "reply EXECUTED of group-1 to \"hello\"");
    assertContains(trace, "reply NO_GROUP of group-2");
  }

  @Test
  void aStaticGroupEmitsAtExecutionsAndWakeUps() {
    MachineFactory machine =
        directory ->
            new Announcer() {
              @Override
              public boolean usesTime() {
                return true;
              }

              @Override
              public Optional<Instant> wakeUpTime() {
                return votes.isEmpty() ? Optional.empty() : Optional.of(Instant.EPOCH);
              }

              @Override
              public void wakeUp(Instant time, Effects effects) {
                votes.clear();
                act(effects);
              }
            };
    SimulationReport report = Simulation.run(1, small(machine).build());
    assertTrue(report.events() > report.executions(), report::toString);
  }

  @Test
  void eventsThatDifferAreFound() {
    MachineFactory machine =
        directory ->
            new Announcer() {
              @Override
              void act(Effects effects) {
                effects.emit(bytes("home"), bytes(directory.toString()));
              }
            };
    String error = errorOf(small(machine));
    assertContains(error, "has other events or messages than node ");
    assertContains(error, "event \"home\": ");
  }

  @Test
  void aMessageThatDependsOnAnUnsavedFieldIsFound() {
    MachineFactory machine =
        directory ->
            new Announcer() {
              private int sent;

              @Override
              void act(Effects effects) {
                effects.send("other", bytes("" + sent++));
              }
            };
    String error = errorOf(small(machine).nodes(1));
    assertContains(error, "machine with the checkpoint");
    assertContains(error, "message to \"other\": ");
  }

  @Test
  void anEventWithoutFeedOptionsIsFound() {
    MachineFactory machine =
        directory ->
            new Announcer() {
              @Override
              public Optional<FeedOptions> feedOptions() {
                return Optional.empty();
              }
            };
    assertContains(errorOf(small(machine).nodes(1)), "must override StateMachine.feedOptions");
  }

  @Test
  void effectsThatOutliveTheirCallAreFound() {
    MachineFactory machine =
        directory ->
            new Announcer() {
              private Effects last = Effects.NONE;

              @Override
              void act(Effects effects) {
                super.act(last);
                last = effects;
              }
            };
    assertContains(errorOf(small(machine).nodes(1)), "has kept the Effects of an earlier call");
  }

  private static SimulationOptions.Builder addingAFeed(int sinceVersion) {
    return small(directory -> new Votes())
        .newRelease(() ->
            new Announcer() {
              @Override
              public int version() {
                return 1;
              }

              @Override
              public Optional<FeedOptions> feedOptions() {
                return Optional.of(FeedOptions.DEFAULT.withSinceVersion(sinceVersion));
              }
            })
        .newCommands(random -> bytes("new"));
  }

  @Test
  void aNewFeedBeginsWithItsVersion() {
    SimulationReport report = Simulation.run(1, addingAFeed(1).build());
    assertTrue(report.events() > 0 && report.events() < report.executions(), report::toString);
  }

  @Test
  void aNewFeedWithoutItsVersionIsFound() {
    assertContains(errorOf(addingAFeed(0)), "FeedOptions.sinceVersion");
  }

  /** Has no checkpoints, so that each start after a crash discards its state. */
  private static SimulationOptions.Builder stored(boolean discardsAll) {
    Set<Path> open = new HashSet<>();
    MachineFactory machine =
        directory ->
            new QueriesAndMovesTest.StoredPoll(directory, open) {
              @Override
              public Optional<FeedOptions> feedOptions() {
                return Optional.of(FeedOptions.DEFAULT);
              }

              @Override
              public Optional<Checkpoint> checkpoint() {
                return Optional.empty();
              }

              @Override
              public void discardStoredState() {
                votes.clear();
                total = discardsAll ? 0 : total;
              }
            };
    return small(machine).newRelease(machine);
  }

  @Test
  void aStoredStateIsDiscardedAtAStart() {
    assertContains(
        Simulation.run(1, stored(true).build()).trace().toString(), "discards its stored state");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoredStateContinuesAfterAClose(boolean isManaged) {
    for (long seed = 2; seed < 4; seed++) {
      assertTrue(Simulation.run(seed, stored(true).managed(isManaged).build()).executions() > 0);
    }
  }

  @Test
  void aStateThatIsDiscardedInPartIsFound() {
    SimulationOptions withCrashes = stored(false).faults(20).build();
    assertContains(
        assertThrows(
                SimulationFailure.class,
                () ->
                    LongStream.rangeClosed(1, 10)
                        .forEach(seed -> Simulation.run(seed, withCrashes)))
            .error(),
        "after discardStoredState");
  }

  @Test
  void aUnitTestPlaysBothEndsOfAMessage() {
    RecordingEffects effects = new RecordingEffects(0);
    Greeter sender = new Greeter();
    assertEquals(true, sender.execute(effects.proposal(bytes("bob"))));
    RecordingEffects.Message sent = effects.messages().get(0);
    assertEquals("bob: hello", sent.target() + ": " + text(sent.command()));
    byte[] output =
        (byte[]) new Greeter().execute(new RecordingEffects(0).message("ann", sent.command()));
    assertEquals(1, sender.execute(effects.reply(sent, MessageReply.Outcome.EXECUTED, output)));

    effects.setBacklogFull(true);
    assertEquals(false, sender.execute(effects.proposal(bytes("bob"))));
    assertEquals(List.of(sent), effects.messages());
    assertEquals(
        List.of("0", "0", "1"),
        effects.events().stream().map(event -> text(event.value())).toList());
  }

  @Test
  void aUnitTestHasTheLimitsOfANode() {
    RecordingEffects effects = new RecordingEffects(0);
    assertFalse(effects.send("x".repeat(Catalog.MAX_NAME_CHARACTERS + 1), new byte[0]));
    assertThrows(
        IllegalArgumentException.class,
        () -> effects.emit(new byte[1], new byte[Effects.MAX_EVENT_BYTES]));
    assertThrows(IllegalArgumentException.class, () -> effects.rollBack(1));
  }
}
