package io.github.skywalker.api.typed;

import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

/**
 * A machine has refused a command or a query. The machine throws it, and the caller receives it
 * from {@link Codecs#result}, with the same message. The group continues. The reply to a message
 * cannot be refused; see {@link TypedMachine#replied}.
 */
public final class RefusedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * The reason for refusing a command that adds data while {@link
   * io.github.skywalker.api.Execution#isDiskFull}. It is the same in all releases, because the
   * groups store it.
   */
  public static final String DISKS_ARE_FULL =
      "The disks of the group are full; delete data, or enlarge the disks";

  /** Null in an exception that version 0.6.0 has serialized. */
  private final @Nullable String detail;

  /**
   * Creates a refusal.
   *
   * @param reason what is wrong, and what the caller can do; equal on all replicas. Null, as from
   *     an exception without a message, gives a general text.
   */
  public RefusedException(@Nullable String reason) {
    this(reason, "");
  }

  RefusedException(@Nullable String reason, String detail) {
    super(requireNonNullElse(reason, "The machine has refused the request"));
    this.detail = detail;
  }

  /**
   * Returns the {@linkplain io.github.skywalker.api.ProposeResult#detail remark of the node} on the
   * refused command, which is usually empty. It names full disks of the group, and their contents.
   */
  public String detail() {
    return requireNonNullElse(detail, "");
  }

  @Override
  public String getLocalizedMessage() {
    return getMessage() + (detail().isEmpty() ? "" : "; " + detail());
  }
}
