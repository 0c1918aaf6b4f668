package io.github.skywalker.examples.torture.node;

import io.github.skywalker.examples.torture.history.OperationKind;
import java.util.List;

/**
 * A request to the client port of a node, sent as one line of JSON.
 *
 * @param verb the type of the request
 * @param group the group that it concerns; for a managed group, the number in its name or {@link
 *     #SHARDS}; for {@link Verb#SPLIT}, the number of shards
 * @param command for {@link Verb#EXECUTE}: the command; for a read, only the key is used
 * @param version for {@link Verb#CHANGE}: the version of the membership to change
 * @param changes for {@link Verb#CHANGE}: the changes
 * @param sequence for {@link Verb#SEQUENCE}: the proposals
 * @param usesClient whether a managed node sends commands with its client, instead of routing them
 *     itself
 */
public record NodeRequest(
    Verb verb,
    int group,
    Command command,
    long version,
    List<Change> changes,
    Sequence sequence,
    boolean usesClient) {
  /** The types of requests. */
  public enum Verb {
    /** Executes a command, or reads a key. */
    EXECUTE,
    /** Returns a {@link NodeStatus} as JSON. */
    STATUS,
    /** Like {@link #STATUS}, after a garbage collection. */
    MEASURE,
    /** Changes the membership of a group. */
    CHANGE,
    /** Transfers the mastership of a group from this node to another one. */
    RETIRE,
    /** Proposes a {@link Sequence}, and returns its {@link Sequence.Outcome}s as JSON. */
    SEQUENCE,
    /** Returns the layout of a managed cluster as JSON. */
    LAYOUT,
    /** Creates a managed group, and returns its id. */
    CREATE,
    /** Deletes a managed group. Succeeds also if it does not exist. */
    DELETE,
    /** Begins to split the shards, and returns the progress as JSON. */
    SPLIT,
    /** Drains this node. */
    DRAIN,
    UNDRAIN
  }

  /**
   * A membership change.
   *
   * @param out the node to remove; 0 for none
   * @param in the node to add, as {@code id=host:port}; empty for none
   */
  public record Change(int out, String in) {}

  /** Stands for the shard of the command's key, or for the creation of the first shard. */
  public static final int SHARDS = -1;

  private static final Command NOTHING = new Command(OperationKind.READ, "", "", "", 0);

  private static final Sequence NO_SEQUENCE = new Sequence("", 0, 0, 0);

  public static NodeRequest execute(int group, Command command) {
    return new NodeRequest(Verb.EXECUTE, group, command, 0, List.of(), NO_SEQUENCE, false);
  }

  public static NodeRequest of(Verb verb, int group) {
    return new NodeRequest(verb, group, NOTHING, 0, List.of(), NO_SEQUENCE, false);
  }

  public static NodeRequest sequence(int group, Sequence sequence) {
    return new NodeRequest(Verb.SEQUENCE, group, NOTHING, 0, List.of(), sequence, false);
  }

  public static NodeRequest change(int group, long version, List<Change> changes) {
    return new NodeRequest(Verb.CHANGE, group, NOTHING, version, changes, NO_SEQUENCE, false);
  }

  /** Returns this request with another value of {@link #usesClient}. */
  public NodeRequest withClient(boolean uses) {
    return new NodeRequest(verb, group, command, version, changes, sequence, uses);
  }
}
