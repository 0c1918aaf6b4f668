package io.github.skywalker.testkit.sim.loads;

import com.google.common.collect.ImmutableList;
import io.github.skywalker.api.Health;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A step that the health of a node names for a group. The simulated operator reads the same texts
 * as a real one, and repairs a group only by such a step. So a run that does not recover shows
 * wrong or missing advice. Rule I9.
 */
@NullMarked
public enum Advice {
  SKIP_COMMAND("or skip the command"),
  CORRECT_MACHINE("Deploy a corrected machine", "Remove the cause"),
  RESTART("restart the node"),
  NAME_STATE("and name the right one with"),

  /** Applies only if the state of the last decision does not arrive. */
  NAME_OTHER_STATE("name another one with");

  private final ImmutableList<String> phrases;

  Advice(String... phrases) {
    this.phrases = ImmutableList.copyOf(phrases);
  }

  /** Returns the steps that a running node names for a group. */
  public static Set<Advice> of(Host host, int group) {
    Health health = Script.node(host).health();
    List<String> texts =
        Stream.concat(health.problems().stream(), health.warnings().stream())
            .filter(each -> each.groups().contains(group))
            .map(Health.Problem::reason)
            .toList();
    Set<Advice> named = EnumSet.noneOf(Advice.class);
    for (Advice step : values()) {
      if (texts.stream().anyMatch(text -> step.phrases.stream().anyMatch(text::contains))) {
        named.add(step);
      }
    }
    return named;
  }
}
