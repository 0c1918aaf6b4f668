package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.testkit.sim.world.Judge;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Fails a run in which a machine has refused a call because of its key. */
@NullMarked
public final class WrongKeys {
  public static final String OWN_KEY = "own key";

  private WrongKeys() {}

  /** Checks an output or an answer of a service of records, whose refusals begin with 1. */
  static void checkOutput(@Nullable Object output, Supplier<String> call, Judge judge) {
    if (output instanceof byte[] bytes && bytes.length > 0 && bytes[0] == 1) {
      checkRefusal(new String(bytes, 1, bytes.length - 1, UTF_8), call, judge);
    }
  }

  static void checkRefusal(String text, Supplier<String> call, Judge judge) {
    if (text.startsWith(RefusedException.WRONG_KEY) && !judge.hasFailed()) {
      judge.fail(OWN_KEY, "%s was refused. %s", call.get(), text);
    }
  }
}
