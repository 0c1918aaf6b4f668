package io.github.skywalker.examples.journey.keyspace;

/**
 * The versions of the behaviour of commands. A group has one version at each place of its log, and
 * rises when all its servers have a later one. The ordinal is the number of the version in the
 * library.
 */
public enum MachineVersion {
  /** The behaviour of the releases up to 0.3.0. */
  V0,

  /** Scripts follow Lua 5.1 in more details. */
  V1,

  /** The group emits its events. */
  V2,

  /**
   * Scripts may be larger. A script or transaction that reaches a limit is undone. A group enters
   * this version with its first {@link ScriptMemory#LIMIT_NOTE}, and not through the library. So
   * static groups reach it without a feed.
   */
  V3;

  public static final MachineVersion NEWEST = V3;

  /** The version that a server with {@code --join} reports to the library. */
  public static final MachineVersion NEWEST_MANAGED = V2;

  /**
   * The version of a server with {@code --members}, which has no feed. So a group that is being
   * converted reaches the next version only when all its servers run with {@code --join}.
   */
  public static final MachineVersion NEWEST_STATIC = V1;

  private static final MachineVersion[] ALL = values();

  public static MachineVersion of(int number) {
    return ALL[number];
  }

  public boolean isAtLeast(MachineVersion other) {
    return compareTo(other) >= 0;
  }

  @SuppressWarnings("EnumOrdinal") // see the comment of the class
  public int number() {
    return ordinal();
  }
}
