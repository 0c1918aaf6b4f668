package io.github.skywalker.machine;

import io.github.skywalker.api.Validity;

/**
 * The checks that the origin of an entry has made, or asks for. Entries from before format 8 have
 * {@link #NONE}.
 *
 * @param validity that of each command in the entry. Rule E18.
 * @param comparesRequest whether the command is compared with others that have its request id. Rule
 *     E8.
 */
public record EntryChecks(Validity validity, boolean comparesRequest) {
  private static final int VALID = 4;
  private static final int INVALID = 8;
  private static final int COMPARES_REQUEST = 16;

  /** The bits in the flags of an entry. */
  static final int FLAGS = VALID | INVALID | COMPARES_REQUEST;

  public static final EntryChecks NONE = new EntryChecks(Validity.UNCHECKED, false);

  private static final EntryChecks ONLY_VALID = new EntryChecks(Validity.VALID, false);

  /** Like the constructor, with shared objects for the usual cases. */
  public static EntryChecks of(Validity validity, boolean comparesRequest) {
    if (comparesRequest || validity == Validity.INVALID) {
      return new EntryChecks(validity, comparesRequest);
    }
    return validity == Validity.VALID ? ONLY_VALID : NONE;
  }

  /**
   * Reads the flags of an entry.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  static EntryChecks ofFlags(int flags) {
    Validity validity =
        switch (flags & (VALID | INVALID)) {
          case 0 -> Validity.UNCHECKED;
          case VALID -> Validity.VALID;
          case INVALID -> Validity.INVALID;
          default -> throw new IllegalArgumentException("an entry that is valid and invalid");
        };
    return of(validity, (flags & COMPARES_REQUEST) != 0);
  }

  int flags() {
    return (validity == Validity.VALID ? VALID : 0)
        | (validity == Validity.INVALID ? INVALID : 0)
        | (comparesRequest ? COMPARES_REQUEST : 0);
  }
}
