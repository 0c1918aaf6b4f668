package io.github.skywalker.testkit;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.testkit.sim.scenarios.ExperimentRunner;
import io.github.skywalker.testkit.sim.world.Experiment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The machines, the commands and the size of a {@link Simulation}. */
public final class SimulationOptions {

  private final Experiment experiment;
  private final List<String> unchecked;

  private SimulationOptions(Experiment experiment, List<String> unchecked) {
    this.experiment = experiment;
    this.unchecked = unchecked;
  }

  /**
   * Returns a builder for a machine that starts empty.
   *
   * @param machine creates a new machine for each start of a node
   * @param commands see {@link Builder#machine}
   */
  public static Builder builder(
      Supplier<? extends StateMachine> machine, Function<RandomGenerator, byte[]> commands) {
    return new Builder().machine(directory -> machine.get(), commands);
  }

  /**
   * Returns a builder for a machine that stores its own state in a directory.
   *
   * @param commands see {@link Builder#machine}
   */
  public static Builder builder(
      MachineFactory machine, Function<RandomGenerator, byte[]> commands) {
    return new Builder().machine(machine, commands);
  }

  Experiment experiment() {
    return experiment;
  }

  List<String> unchecked() {
    return unchecked;
  }

  /** Sets the options. A value outside the stated range is refused with an exception. */
  public static final class Builder {

    /** A managed group has three replicas, and needs one more node to move to. */
    private static final int LEAST_MANAGED_NODES = 4;

    private static final class Machine {
      final MachineFactory factory;
      final Function<RandomGenerator, byte[]> commands;
      @Nullable Function<RandomGenerator, byte[]> questions;
      @Nullable NextCommand next;
      @Nullable Consumer<List<StateMachine>> invariant;
      @Nullable MachineFactory newRelease;
      @Nullable Function<RandomGenerator, byte[]> newCommands;
      @Nullable ToIntFunction<byte[]> requiredVersion;

      Machine(MachineFactory factory, Function<RandomGenerator, byte[]> commands) {
        this.factory = factory;
        this.commands = commands;
      }
    }

    private final List<Machine> machines = new ArrayList<>();

    /** 0 for the default. */
    private int nodes;

    private boolean isManaged;
    private @Nullable String shards;
    private int groups = 1;
    private int operations = 300;
    private int faults = 30;
    private Duration duration = Duration.ofSeconds(30);
    private BiConsumer<byte[], @Nullable Object> outputCheck = (command, output) -> {};
    private @Nullable Function<byte[], String> commandText;

    private Builder() {}

    /**
     * Adds a further machine to each group. Its {@link StateMachine#machineId} must differ from
     * those of the others.
     *
     * @param commands draws a command of at most 1 MiB. It must depend only on the generator, so
     *     that a seed always gives the same commands.
     */
    public Builder machine(MachineFactory factory, Function<RandomGenerator, byte[]> commands) {
      machines.add(new Machine(factory, commands));
      return this;
    }

    /**
     * Lets clients of the machine that was added last choose commands from results. After each
     * command that has taken effect, a client calls the function, pauses for up to a second, and
     * proposes the chosen command to the same group, or to the shard of its key. It stops after 20
     * commands, when its node goes down, and when the faults end. These commands come in addition
     * to the {@link #operations}. Default: clients only draw commands.
     */
    public Builder nextCommand(NextCommand choice) {
      last().next = Objects.requireNonNull(choice);
      return this;
    }

    /**
     * Lets clients query the machine that was added last, about as often as it gets commands. It
     * must be a {@link QueryMachine}. A query must not change the state, and a second machine must
     * give the same answer, or throw the same exception, after the same commands. Except with
     * {@link ReadConsistency#LOCAL}, these include all commands that were executed before the query
     * began. Default: no queries.
     *
     * @param questions draws a question of at most 1 MiB. It must depend only on the generator.
     */
    public Builder queries(Function<RandomGenerator, byte[]> questions) {
      last().questions = Objects.requireNonNull(questions);
      return this;
    }

    /**
     * Deploys a new release of the machine that was added last, during the faults. One node after
     * the other restarts with it; some nodes are rolled back once before the groups can rise to its
     * {@link StateMachine#version}. Until they rise, both releases must have equal outputs and
     * digests, and must load the checkpoints of each other. Default: no deployment.
     *
     * @param machine creates a new machine for each start of a node
     */
    public Builder newRelease(Supplier<? extends StateMachine> machine) {
      Objects.requireNonNull(machine);
      return newRelease(directory -> machine.get());
    }

    /**
     * Like {@link #newRelease(Supplier)}, for a machine that stores its own state. Both releases
     * use the same directory on a node.
     */
    public Builder newRelease(MachineFactory machine) {
      last().newRelease = Objects.requireNonNull(machine);
      return this;
    }

    /**
     * Sets the commands that only the new release of the last machine knows. Nodes with that
     * release propose them among the other commands. Default: none.
     *
     * @param commands see {@link #machine}
     */
    public Builder newCommands(Function<RandomGenerator, byte[]> commands) {
      last().newCommands = Objects.requireNonNull(commands);
      return this;
    }

    /**
     * Sets the {@link ProposeOptions#requiredVersion} of each command for the machine that was
     * added last. Pass the function that your program uses, so that it is tested too. Default: the
     * version of the new release for {@link #newCommands}, and 0 for all other commands.
     */
    public Builder requiredVersion(ToIntFunction<byte[]> ofCommand) {
      last().requiredVersion = Objects.requireNonNull(ofCommand);
      return this;
    }

    /**
     * Sets a condition on all groups of the machine that was added last, such as a sum over all
     * shards. It is checked after each instance at which all messages have their replies, on
     * machines of the newest release that repeat the run. It throws if the state is wrong, and must
     * not keep a state. Needs the artifact {@code skywalker-records}. Default: none.
     */
    public Builder invariant(Service service, Consumer<ServiceState> check) {
      Objects.requireNonNull(service);
      Objects.requireNonNull(check);
      last().invariant = machines -> check.accept(new ServiceMachines(service, machines));
      return this;
    }

    private Machine last() {
      return machines.get(machines.size() - 1);
    }

    /**
     * Sets whether the cluster is managed. Each group then has three replicas, and moves while
     * nodes are drained or down. A machine that leaves a node is closed, and its directory is
     * deleted. Commands and queries go to any nodes. Default: false.
     */
    public Builder managed(boolean managed) {
      isManaged = managed;
      return this;
    }

    /** Sets the number of nodes: 1 to 7, or 4 to 7 if they are managed. Default: 3 or 4. */
    public Builder nodes(int count) {
      nodes = between("nodes", count, 1, 7);
      return this;
    }

    /** Sets the number of groups: 1 to 100. Default: 1. */
    public Builder groups(int count) {
      groups = between("groups", count, 1, 100);
      return this;
    }

    /**
     * Makes the groups the {@link io.github.skywalker.api.Shards} with this name, so that machines
     * can send messages to keys. Also sets {@link #managed} and {@link #groups}. A command or query
     * with a {@linkplain Service#withKey key} goes to its shard, and any other one to any shard.
     * Default: groups with the names {@code group-0}, {@code group-1} and so on.
     *
     * @param count 1 to 100
     */
    public Builder shards(String name, int count) {
      shards = Shard.checkName(name);
      return managed(true).groups(count);
    }

    /** Sets the approximate number of proposals of all clients: at least 1. Default: 300. */
    public Builder operations(int count) {
      operations = between("operations", count, 1, Integer.MAX_VALUE);
      return this;
    }

    /** Sets the approximate number of faults; 0 for none. Default: 30. */
    public Builder faults(int count) {
      faults = between("faults", count, 0, Integer.MAX_VALUE);
      return this;
    }

    /**
     * Sets the virtual time for the proposals and faults: 1 second to 1 day. Afterwards the faults
     * end, and all nodes must reach the same state. Default: 30 seconds.
     */
    public Builder duration(Duration time) {
      if (time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
        throw new IllegalArgumentException("duration must be 1 second to 1 day; got " + time);
      }
      duration = time;
      return this;
    }

    /**
     * Sets a check of outputs. It is called with the command and the output of each proposal that
     * was answered with {@code OK}, and throws an exception if the output is wrong. It must not
     * keep a state, because a failed run is repeated. Default: no check.
     */
    public Builder outputCheck(BiConsumer<byte[], @Nullable Object> check) {
      outputCheck = check;
      return this;
    }

    /**
     * Sets the text of a command in messages. Default: its characters if all of them are printable,
     * else its bytes in hexadecimal digits.
     */
    public Builder commandText(Function<byte[], String> text) {
      commandText = text;
      return this;
    }

    /**
     * Returns the options. Creates one instance of each machine to find out what it supports.
     *
     * @throws IllegalArgumentException if two machines have the same id, if a machine with
     *     questions is no {@link QueryMachine}, if a new release does not fit its machine, or if a
     *     managed cluster has too few nodes
     */
    public SimulationOptions build() {
      int size = nodes != 0 ? nodes : isManaged ? LEAST_MANAGED_NODES : 3;
      if (isManaged) {
        between("nodes of a managed cluster", size, LEAST_MANAGED_NODES, 7);
      }
      List<Experiment.Subject> subjects = new ArrayList<>();
      List<String> unchecked = new ArrayList<>();
      Set<Integer> ids = new HashSet<>();
      for (Machine each : machines) {
        ExperimentRunner.Traits traits = ExperimentRunner.inspect(each.factory::create);
        if (!ids.add(traits.machineId())) {
          throw new IllegalArgumentException(
              "Two machines have the id "
                  + traits.machineId()
                  + ". Override machineId() in one of them.");
        }
        if (each.questions != null && !traits.hasQueries()) {
          throw new IllegalArgumentException(
              traits.name()
                  + " has questions, and does not implement QueryMachine. queries() applies to the"
                  + " machine that was added last.");
        }
        subjects.add(
            new Experiment.Subject(
                traits.machineId(),
                each.factory::create,
                limited("command", each.commands),
                each.questions == null ? null : limited("question", each.questions),
                traits.version(),
                newReleaseOf(each, traits),
                each.requiredVersion,
                each.next == null ? null : limited(each.next),
                each.newRelease == null
                    ? traits.keys()
                    : ExperimentRunner.inspect(each.newRelease::create).keys(),
                each.invariant));
        if (!traits.hasDigest()) {
          unchecked.add(
              traits.name()
                  + " has no stateDigest(), so only its outputs are compared, and not its state.");
        }
        if (!traits.hasCheckpoint()) {
          unchecked.add(
              traits.name()
                  + " has no checkpoint(), so nodes always execute the whole log, and no checkpoint"
                  + " is tested.");
        }
      }
      Experiment experiment =
          new Experiment(
              List.copyOf(subjects),
              size,
              groups,
              shards,
              operations,
              faults,
              isManaged,
              duration.toNanos(),
              outputCheck,
              commandText);
      return new SimulationOptions(experiment, List.copyOf(unchecked));
    }

    private static Experiment.@Nullable NewRelease newReleaseOf(
        Machine machine, ExperimentRunner.Traits old) {
      MachineFactory factory = machine.newRelease;
      Function<RandomGenerator, byte[]> commands = machine.newCommands;
      if (factory == null) {
        require(
            commands == null,
            old.name() + " has new commands, and no new release. Call newRelease() too.");
        return null;
      }
      ExperimentRunner.Traits next = ExperimentRunner.inspect(factory::create);
      String name = "The new release " + next.name();
      require(
          next.machineId() == old.machineId(),
          name
              + (" has the id " + next.machineId() + ", and the old one " + old.machineId())
              + ". newRelease() applies to the machine that was added last.");
      require(
          next.version() >= old.version(),
          name
              + (" has version " + next.version() + ", and the old one " + old.version())
              + ". Pass the old release to the builder, and the new one to newRelease().");
      require(
          commands == null || next.version() > old.version(),
          name + " has new commands, and the version of the old release. Raise its version().");
      require(
          next.hasCheckpoint() == old.hasCheckpoint() && next.hasDigest() == old.hasDigest(),
          name
              + " and the old one must both have checkpoint() or both lack it, and likewise"
              + " stateDigest().");
      require(
          machine.questions == null || next.hasQueries(),
          name + " has questions, and does not implement QueryMachine.");
      return new Experiment.NewRelease(
          factory::create, next.version(), commands == null ? null : limited("command", commands));
    }

    private static void require(boolean condition, String otherwise) {
      if (!condition) {
        throw new IllegalArgumentException(otherwise);
      }
    }

    private static Function<RandomGenerator, byte[]> limited(
        String kind, Function<RandomGenerator, byte[]> draw) {
      return random -> checkSize(kind, draw.apply(random));
    }

    private static Experiment.Next limited(NextCommand choice) {
      return (command, output, random) ->
          choice.after(command, output, random).map(next -> checkSize("command", next));
    }

    private static byte[] checkSize(String kind, byte[] bytes) {
      require(
          bytes.length <= Experiment.MAX_COMMAND_BYTES,
          "A "
              + kind
              + " has "
              + bytes.length
              + " bytes; the simulation accepts at most "
              + Experiment.MAX_COMMAND_BYTES);
      return bytes;
    }

    private static int between(String name, int value, int least, int most) {
      if (value < least || value > most) {
        throw new IllegalArgumentException(
            name + " must be " + least + " to " + most + "; got " + value);
      }
      return value;
    }
  }
}
