package io.github.skywalker.examples.journey.keyspace;

/** The caller and the lookups of the running command. They are not part of the replicated state. */
public final class Activity {
  /** Only passed on to {@link KeyspaceListener#changed}. Commands have no access to it. */
  CommandClient caller = CommandClient.NONE;

  private boolean hasFound;
  private boolean hasMissed;

  /** Begins a command, which may be one of a script. */
  public void begin(CommandClient client) {
    caller = client;
    hasFound = false;
    hasMissed = false;
  }

  /** Ends the command of a client, so that later changes are not attributed to it. */
  public void end() {
    caller = CommandClient.NONE;
  }

  /** Notes the result of a lookup, and returns it. */
  boolean count(boolean isFound) {
    hasFound |= isFound;
    hasMissed |= !isFound;
    return isFound;
  }

  public boolean hasFound() {
    return hasFound;
  }

  public boolean hasMissed() {
    return hasMissed;
  }
}
