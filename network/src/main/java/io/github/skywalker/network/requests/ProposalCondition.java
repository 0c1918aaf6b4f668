package io.github.skywalker.network.requests;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.ProposeOptions;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a {@link ProposeOptions#condition}, and keeps its exceptions from the loop. Thread: any.
 */
public record ProposalCondition(BooleanSupplier ofUser) implements BooleanSupplier {
  private static final Logger log = LoggerFactory.getLogger(ProposalCondition.class);

  /** Returns the condition of a proposal; null if it has none. */
  public static @Nullable ProposalCondition of(ProposeOptions how) {
    return how.condition().isEmpty() ? null : new ProposalCondition(how.condition().get());
  }

  @Override
  public boolean getAsBoolean() {
    try {
      return ofUser.getAsBoolean();
    } catch (RuntimeException fault) {
      log.error(
          "The condition of a proposal has failed, so the proposal is cancelled.",
          printable(fault));
      return false;
    }
  }
}
