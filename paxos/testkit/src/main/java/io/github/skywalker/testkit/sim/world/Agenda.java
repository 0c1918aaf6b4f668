package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Plays the actions of clients and of the fault injector on a cluster, at random times. Each action
 * has a name and a number, which determine its random sequence. So an action draws the same numbers
 * whether or not other actions are played.
 */
public final class Agenda {

  /**
   * Identifies one action that was played.
   *
   * @param number counts the actions with this name, from 1
   */
  public record ActionId(String name, int number) {}

  /** An action on the cluster. */
  public interface Action {
    void play(SplittableRandom random);
  }

  private final Scheduler scheduler;
  private final Draws draws;
  private final Reduction reduction;
  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<ActionId, String> played = new LinkedHashMap<>();
  private ActionId playing;
  private boolean stopped;

  public Agenda(Scheduler scheduler, Draws draws, Reduction reduction) {
    this.reduction = reduction;
    this.scheduler = scheduler;
    this.draws = draws;
  }

  public Draws draws() {
    return draws;
  }

  /** Plays an action repeatedly, at random intervals with this mean. */
  public void recur(String name, long meanNanos, Action action) {
    recur(name, meanNanos, draws.of("times of " + name), action);
  }

  private void recur(String name, long meanNanos, SplittableRandom times, Action action) {
    scheduler.after(
        1 + times.nextLong(2 * meanNanos),
        () -> {
          if (!stopped) {
            play(name, action);
            recur(name, meanNanos, times, action);
          }
        });
  }

  /** Plays an action now, unless the run leaves it out. */
  public void play(String name, Action action) {
    ActionId id = new ActionId(name, counts.merge(name, 1, Integer::sum));
    if (reduction.plays(id)) {
      playing = id;
      played.put(id, "");
      action.play(draws.of(name, id.number()));
    }
  }

  /** Adds a description to the action that is being played. */
  @SuppressWarnings("AnnotateFormatMethod")
  public void note(String format, Object... arguments) {
    played.put(playing, String.format(Locale.ROOT, format, arguments));
  }

  /** Returns the played actions in order, each with its description. */
  public Map<ActionId, String> played() {
    return played;
  }

  /** Stops all recurring actions. The later parts of actions that have begun may still run. */
  public void stop() {
    stopped = true;
  }

  public boolean hasStopped() {
    return stopped;
  }
}
