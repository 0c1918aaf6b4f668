package io.github.skywalker.examples.torture.node;

import java.util.Optional;

/** The lines that the process of a node prints on its standard output. */
public final class NodeOutput {

  /** Printed when the node is running and listens for clients. */
  public static final String READY = "ready";

  private static final String MASTER = "master ";

  /** Marks a complete line, because a process may be killed while it prints. */
  private static final String END = " .";

  private NodeOutput() {}

  /** Returns the line with which a node reports that it was master. */
  static String masterReport(MasterReport report) {
    return MASTER
        + report.group()
        + " "
        + report.version()
        + " "
        + report.earliestNanos()
        + " "
        + report.latestNanos()
        + END;
  }

  /**
   * Parses the result of {@link #masterReport}. Returns empty if the line is different or
   * incomplete.
   */
  public static Optional<MasterReport> parseMasterReport(int node, String line) {
    if (!line.startsWith(MASTER) || !line.endsWith(END)) {
      return Optional.empty();
    }
    String[] words = line.substring(MASTER.length()).split(" ", -1);
    try {
      return words.length != 5
          ? Optional.empty()
          : Optional.of(
              new MasterReport(
                  node,
                  Integer.parseInt(words[0]),
                  Long.parseLong(words[1]),
                  Long.parseLong(words[2]),
                  Long.parseLong(words[3])));
    } catch (NumberFormatException garbled) {
      return Optional.empty();
    }
  }
}
