package io.github.skywalker.api.typed;

import static java.util.Objects.requireNonNullElse;

import java.util.Optional;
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

  /**
   * The start of the message if a request has reached a wrong shard, or has used a row of another
   * key. It shows a fault of the program, so the test kit fails the run.
   */
  public static final String WRONG_KEY = "Wrong key: ";

  /**
   * The start of the message if a command has come while an operator restores its key. The command
   * can be repeated.
   */
  public static final String BEING_RESTORED = "An operator is restoring ";

  private final transient @Nullable Object reason;

  /** Null in an exception that version 0.6.0 has serialized. */
  private final @Nullable String detail;

  /**
   * Creates a refusal.
   *
   * @param reason what is wrong, and what the caller can do; equal on all replicas. Null, as from
   *     an exception without a message, gives a general text.
   */
  public RefusedException(@Nullable String reason) {
    this(reason, "", null);
  }

  RefusedException(@Nullable String message, String detail, @Nullable Object reason) {
    super(requireNonNullElse(message, "The machine has refused the request"));
    this.detail = detail;
    this.reason = reason;
  }

  /**
   * Creates a refusal that carries a value to the caller.
   *
   * @param reason a record that the service declares as a {@code Refusal}, or another value of its
   *     {@link RefusalCodec}. If it cannot be encoded, the caller gets a text that says so.
   */
  public static RefusedException of(Object reason) {
    return new RefusedException(reason.toString(), "", reason);
  }

  /** Returns the value that was passed to {@link #of}; empty if the refusal has only a text. */
  public Optional<Object> reason() {
    return Optional.ofNullable(reason);
  }

  /** Returns the {@link #reason()} if it has a type. */
  public <T> Optional<T> reason(Class<T> type) {
    return reason().filter(type::isInstance).map(type::cast);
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
