package io.github.skywalker.api.typed;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/**
 * A machine has refused a command or a query. The machine throws it, and the caller receives it
 * from {@link Codecs#result}, with the same message. The group continues.
 */
public final class RefusedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * The reason for refusing a command that adds data while {@link
   * io.github.skywalker.api.Execution#isDiskFull}. The caller also gets the contents of the disks.
   *
   * <p>This text is the code of that refusal, and is the same in all releases. A refusal has only
   * its reason, which the groups store, and which programs have compiled in.
   */
  public static final String DISKS_ARE_FULL =
      "The disks of the group are full; delete data, or enlarge the disks";

  /**
   * Creates a refusal.
   *
   * @param reason what is wrong, and what the caller can do; equal on all replicas. Null, as from
   *     an exception without a message, gives a general text.
   */
  public RefusedException(@Nullable String reason) {
    super(requireNonNullElse(reason, "The machine has refused the request"));
  }
}
