package io.github.skywalker.examples.journey.keyspace;

/**
 * The versions of the behaviour of commands. A group has one version at each place of its log, and
 * rises when the upgrade is finalized and all its servers have a later one. The ordinal is the
 * number of the version in the library.
 */
public enum MachineVersion {
  /** The behaviour of the releases up to 0.3.0. */
  V0,

  /** Scripts follow Lua 5.1 in more details. */
  V1,

  /** The group emits its events. */
  V2;

  public static final MachineVersion NEWEST = V2;

  /**
   * The version of a server with {@code --members}, which has no feed. So a group that is being
   * converted reaches the next version only when all its servers run with {@code --join}.
   */
  public static final MachineVersion NEWEST_STATIC = V1;

  private static final MachineVersion[] ALL = values();

  public static MachineVersion of(int number) {
    return ALL[number];
  }

  @SuppressWarnings("EnumOrdinal") // see the comment of the class
  public int number() {
    return ordinal();
  }
}
