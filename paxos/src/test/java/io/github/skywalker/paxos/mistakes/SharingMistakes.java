package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.checkpoint;
import static io.github.skywalker.paxos.mistakes.Notes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Programs that keep a machine in a field, and pass it on again. Rule H19. */
@NullMarked
final class SharingMistakes {
  private static final String TWICE = "would execute it twice";
  private static final String ANOTHER = "was given to another replica before";

  private SharingMistakes() {}

  private static class WithoutCheckpoints extends Notes {
    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.empty();
    }
  }

  /** Throws at the first execution of the command {@code x}. */
  private static final class FailingOnce extends Notes {
    private boolean hasFailed;

    @Override
    public boolean needsTrial() {
      return false; // An object allows none.
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      if (!hasFailed && text(execution.copyValue()).equals("x")) {
        hasFailed = true;
        throw new IllegalStateException("a temporary fault");
      }
      return super.execute(execution);
    }
  }

  private record Settings(String prefix, Duration limit) {}

  /** Has fields, but no state. */
  private static final class Configured implements StateMachine {
    private final Settings settings = new Settings("> ", Duration.ofSeconds(1));
    private final int repeats;

    Configured(int repeats) {
      this.repeats = repeats;
    }

    @Override
    public MachineScope machineScope() {
      return MachineScope.STATELESS;
    }

    @Override
    public int machineId() {
      return 1002;
    }

    @Override
    public byte[] execute(Execution execution) {
      return Notes.bytes(settings.prefix().repeat(repeats) + settings.limit());
    }
  }

  /** Returns releases that use one machine for each place, also after a restart. */
  private static IntFunction<GroupType> beans(Supplier<StateMachine> machines) {
    List<StateMachine> all = Stream.generate(machines).limit(Service.NODES).toList();
    return place -> group -> group.machine(all.get(place));
  }

  private static void createSecondGroup(Service service) {
    var _ = service.node(0).group("second").create(Service.TYPE, Service.NODES);
  }

  static List<Mistake> all() {
    return List.of(
        new Mistake(
            "no mistake: a machine that is declared as stateless is used for all groups and"
                + " restarts",
            service -> {
              StateMachine bean = new Configured(2);
              GroupType release = group -> group.machine(Notes::new).machine(bean);
              createSecondGroup(service.start(release));
              ProposeOptions toBean = ProposeOptions.DEFAULT.withMachine(1002);
              assertEquals(Status.OK, service.group().propose(new byte[1], toBean).join().status());
              service.restartAll(place -> release);
              service.awaitReady();
              assertEquals(Status.OK, service.group().propose(new byte[1], toBean).join().status());
              assertEquals(List.of(), service.node(0).health().warnings());
            }),
        Mistake.reported(
            "a machine is used again after it has thrown",
            TWICE,
            service -> service.startEach(beans(FailingOnce::new)).write(3).propose("x")),
        Mistake.harmless(
            "a machine is used again after it has thrown, and a checkpoint resets it",
            service -> {
              checkpoint(service.startEach(beans(FailingOnce::new)).write(3)).write(2).propose("x");
              VirtualBed.pass(Duration.ofSeconds(10));
            }),
        Mistake.stops(
            "a machine is used again after a restart of its node",
            TWICE,
            service -> {
              IntFunction<GroupType> releases = beans(Notes::new);
              var _ = service.startEach(releases).write(3).commandsAt(1);
              service.restart(1, releases.apply(1));
            }),
        Mistake.reported(
            "a machine with checkpoints is used for a second group",
            ANOTHER,
            service -> {
              createSecondGroup(service.startEach(beans(Notes::new)).write(3));
              service.awaitInHealth(ANOTHER);
              assertEquals(4, service.write(1).commandsAt(0).size());
            }),
        Mistake.reported(
            "a machine without checkpoints is used for a second group",
            ANOTHER,
            service ->
                createSecondGroup(service.startEach(beans(WithoutCheckpoints::new)).write(3))),
        Mistake.stops(
            "a machine without checkpoints is used again after a restart",
            TWICE,
            service -> {
              IntFunction<GroupType> releases = beans(WithoutCheckpoints::new);
              var _ = service.startEach(releases).write(3).commandsAt(1);
              service.restart(1, releases.apply(1));
            }),
        Mistake.stops(
            "a machine that keeps its state in another object is used again after a restart",
            TWICE,
            service -> {
              IntFunction<GroupType> releases =
                  beans(() -> {
                    Notes inner = new Notes();
                    return execution -> Objects.requireNonNull(inner.execute(execution));
                  });
              service.startEach(releases).write(3);
              VirtualBed.pass(Duration.ofSeconds(5));
              service.restart(1, releases.apply(1));
            }),
        Mistake.stops(
            "a factory returns the same machine each time",
            "returns the same object again",
            service -> {
              Notes bean = new Notes();
              service.start(service.correction.apply(0)).write(3);
              service.restart(1, group -> group.machine(() -> bean));
            }),
        Mistake.stops(
            "all nodes of a process get the same machine",
            ANOTHER,
            service -> {
              Notes bean = new Notes();
              service.start(service.correction.apply(0)).write(3);
              service.restartAll(place -> group -> group.machine(bean));
            }));
  }
}
