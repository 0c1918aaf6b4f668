package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import picocli.CommandLine;

/** Prints the failures of commands. */
public final class Failures {

  private Failures() {}

  /**
   * Prints the message of invalid input or an I/O error, and returns the exit code 1. Any other
   * exception is a defect: it is thrown again, and printed with its stack trace.
   */
  public static int print(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof AccessDeniedException denied) { // Its message is only the path.
      command
          .getErr()
          .printf(
              "Access to %s is denied. Give the user %s the permission, or name another path.%n",
              denied.getFile(), System.getProperty("user.name"));
    } else if (failure instanceof IllegalArgumentException || failure instanceof IOException) {
      command.getErr().println(Request.reason(failure));
    } else {
      throw failure;
    }
    command.getErr().flush();
    return CommandLine.ExitCode.SOFTWARE;
  }
}
