package io.github.skywalker.examples.torture.history;

/**
 * An operation of a client on a key, from the call to the answer.
 *
 * @param process the client process
 * @param kind the kind of the operation
 * @param value the value that was read, written, appended, or set by a compare-and-set; empty for
 *     none
 * @param expected the value that a compare-and-set expected
 * @param called the time of the call, in nanoseconds
 * @param returned the latest time at which the operation took effect; {@link #NEVER} without an
 *     answer
 * @param certain true if the operation took effect; false if its outcome is unknown
 * @param mismatch whether this is a compare-and-set that found another value than it expected
 */
record Operation(
    int process,
    OperationKind kind,
    String value,
    String expected,
    long called,
    long returned,
    boolean certain,
    boolean mismatch) {

  /** Later than any time. */
  static final long NEVER = Long.MAX_VALUE;

  /** Returns a copy that is marked as having taken effect by the given time. */
  Operation certainBy(long when) {
    return new Operation(process, kind, value, expected, called, when, true, mismatch);
  }

  /**
   * Whether the operation can take effect in a state.
   *
   * @param state the value of the key; empty if it does not exist
   */
  boolean fits(String state) {
    return switch (kind) {
      case READ -> state.equals(value);
      case CAS -> state.equals(expected) != mismatch;
      case WRITE, APPEND -> true;
    };
  }

  /** Returns the value of the key after the operation. */
  String after(String state) {
    return switch (kind) {
      case READ -> state;
      case WRITE -> value;
      case CAS -> mismatch ? state : value;
      case APPEND -> state.isEmpty() ? value : state + " " + value;
    };
  }

  @Override
  public String toString() {
    String what =
        switch (kind) {
          case READ -> "reads \"" + value + "\"";
          case WRITE -> "writes \"" + value + "\"";
          case CAS ->
              mismatch
                  ? "finds another value than \"" + expected + "\""
                  : "replaces \"" + expected + "\" with \"" + value + "\"";
          case APPEND -> "appends \"" + value + "\"";
        };
    return "process "
        + process
        + " "
        + what
        + " between "
        + called
        + " and "
        + (returned == NEVER ? "any later time" : Long.toString(returned));
  }
}
