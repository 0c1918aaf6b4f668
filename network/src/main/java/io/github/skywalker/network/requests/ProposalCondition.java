package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.util.LabelingLogger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link ProposeOptions#condition}, and keeps its exceptions from the loop. Thread: any.
 */
public record ProposalCondition(BooleanSupplier ofUser) implements BooleanSupplier {
  private static final LabelingLogger log = new LabelingLogger(ProposalCondition.class);

  /** Returns the condition of a proposal; null if it has none. */
  public static @Nullable ProposalCondition of(ProposeOptions how) {
    return how.condition().isEmpty() ? null : new ProposalCondition(how.condition().get());
  }

  @Override
  public boolean getAsBoolean() {
    try {
      return ofUser.getAsBoolean();
    } catch (RuntimeException fault) {
      log.error("The condition of a proposal has failed, so the proposal is cancelled.", fault);
      return false;
    }
  }
}
