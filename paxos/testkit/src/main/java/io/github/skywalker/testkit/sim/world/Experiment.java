package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A run with the machines of a user, and its size.
 *
 * @param subjects the machines of each group
 * @param shards the name of the shards that the groups are; null for single groups
 * @param operations the approximate number of proposals
 * @param faults the approximate number of faults; 0 for none
 * @param isManaged whether the cluster places the groups itself, and moves them
 * @param nanos the virtual time until the faults end
 * @param outputCheck called with each command that was answered, and its output
 * @param commandText formats a command for messages; null to show its bytes
 */
@NullMarked
public record Experiment(
    List<Subject> subjects,
    int nodes,
    int groups,
    @Nullable String shards,
    int operations,
    int faults,
    boolean isManaged,
    long nanos,
    BiConsumer<byte[], @Nullable Object> outputCheck,
    @Nullable Function<byte[], String> commandText) {

  /* The names of some figures of a result. */
  public static final String EXECUTIONS = "commands executed";
  public static final String QUERIES = "questions answered";
  public static final String MOVES = "replicas moved";
  public static final String ROLLBACKS = "releases rolled back";
  public static final String EVENTS = "events emitted";
  public static final String MESSAGES = "messages executed";
  public static final String REFUSALS = "commands refused";
  public static final String WAKE_UPS = "wake-ups";
  public static final String NEW_COMMANDS = "new commands executed";

  /** The largest command in bytes. */
  public static final int MAX_COMMAND_BYTES = 1 << 20;

  /**
   * A state machine of the user.
   *
   * @param id the result of {@link StateMachine#machineId}
   * @param commands draws a command
   * @param questions draws a question; null if the machine is not asked
   * @param version the result of {@link StateMachine#version}
   * @param newRelease replaces the machine during the run; null if it stays
   * @param requiredVersion returns the version that a command requires; null if only new commands
   *     require one
   * @param next chooses a client's command after a result; null if clients only draw commands
   * @param keys those of the newest release, by which its callers choose the shards
   * @param invariant checks the machines of all groups; null if there is none
   */
  public record Subject(
      int id,
      Factory factory,
      Function<RandomGenerator, byte[]> commands,
      @Nullable Function<RandomGenerator, byte[]> questions,
      int version,
      @Nullable NewRelease newRelease,
      @Nullable ToIntFunction<byte[]> requiredVersion,
      @Nullable Next next,
      RequestKeys keys,
      @Nullable Consumer<List<StateMachine>> invariant) {

    /** The version of the machine at the end of the run. */
    public int newestVersion() {
      return newRelease == null ? version : newRelease.version();
    }

    public Factory factoryOf(Release release) {
      return release == Release.NEW ? Objects.requireNonNull(newRelease).factory() : factory;
    }
  }

  /**
   * The release of a machine that is deployed during a run.
   *
   * @param commands draws a command that the old release does not know; null if there are none
   */
  public record NewRelease(
      Factory factory, int version, @Nullable Function<RandomGenerator, byte[]> commands) {}

  /** Chooses the command that a client proposes after a result. */
  @FunctionalInterface
  public interface Next {
    Optional<byte[]> after(byte[] command, @Nullable Object output, RandomGenerator random)
        throws Exception;
  }

  /** Creates a machine for one start of a node. */
  @FunctionalInterface
  public interface Factory {

    /**
     * Creates a machine.
     *
     * @param directory a directory that belongs to this machine of this node. It is empty at first,
     *     and survives restarts.
     */
    StateMachine create(Path directory) throws Exception;
  }

  /** Returns the machine with an id. */
  public Subject subject(int id) {
    return subjects.stream().filter(each -> each.id() == id).findFirst().orElseThrow();
  }
}
