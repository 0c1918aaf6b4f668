package io.github.skywalker.api;

import java.util.List;
import java.util.Optional;

/**
 * The types of a machine's commands and state in one release. A group stores their description with
 * its {@linkplain StateMachine#version version}, and a release executes the log only if it fits
 * that description. Machines with records or tables need no implementation of their own.
 *
 * <p>The description is in the log and in checkpoints, and so in backups. It has the stored names,
 * so a comparison also finds those that an obfuscator has changed. A new managed group has it
 * before its first command, and an imported group with its state. A static group has it when its
 * nodes become ready together. If a founder is down, or the members are evenly divided between two
 * releases, the group gets it when all members run with the same types.
 */
public interface MachineTypes {

  /**
   * The result of a step of {@link #checkState}.
   *
   * @param rows the number of rows that the step has read
   * @param next the position of the next step; empty after the last one. With the same position
   *     again, the next step follows after a pause.
   * @param conflict the place and the remedy, if this release cannot use a row
   */
  record Checked(int rows, Optional<byte[]> next, Optional<String> conflict) {
    /** The result for a state with nothing to check. */
    public static final Checked NOTHING = new Checked(0, Optional.empty(), Optional.empty());
  }

  /**
   * The type and the key of a request, for statistics.
   *
   * @param type one of a fixed number of names
   * @param key the key of the shards as a text of at most 100 characters
   */
  record Label(String type, Optional<String> key) {}

  /**
   * Describes the types that the machine uses in a version of its group, without later additions
   * and changes. Equal types must give equal texts, on each JDK. Thread: any.
   */
  String describe(int version);

  /**
   * Compares the types with those that a group has stored. Thread: any.
   *
   * @param description a result of {@link #describe}, in this release or another one
   * @return one sentence for each difference that this release cannot follow, with its place and
   *     its remedy; empty if the release fits
   */
  List<String> conflictsWith(String description);

  /**
   * Reads a part of the state as this release would, and changes nothing. A replica reads its whole
   * state in this way before its group rises or stores a description. Commands run between the
   * steps, so each should take a few milliseconds. Default: reads nothing. Thread: apply loop.
   *
   * @param position empty for the first step, and then {@link Checked#next}
   */
  default Checked checkState(byte[] position) {
    return Checked.NOTHING;
  }

  /**
   * Returns the label of a command or a query, which may be invalid. It must not throw, or change
   * the array. Default: empty. Thread: any.
   */
  default Optional<Label> labelOf(boolean isQuery, byte[] request) {
    return Optional.empty();
  }

  /**
   * Tells an operator how far the conversion of the state to the group's version has come. Default:
   * empty, which means that none runs. Thread: any.
   */
  default Optional<String> conversion() {
    return Optional.empty();
  }
}
