package io.github.skywalker.examples.journey.server.wire;

import java.util.Locale;

/** The errors for wrong commands, in the words of Redis. */
public final class ErrorMessages {

  public static final String SYNTAX = "ERR syntax error";
  public static final String NO_INTEGER = "ERR value is not an integer or out of range";
  public static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";

  /**
   * The most characters that an error repeats of an unknown command's name, and of its arguments.
   */
  private static final int NAME_CHARACTERS = 128;

  private ErrorMessages() {}

  public static String wrongArity(String name) {
    return "ERR wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command";
  }

  public static String unknownCommand(Request.Call call) {
    StringBuilder arguments = new StringBuilder();
    for (int i = 1; i < call.size() && arguments.length() < NAME_CHARACTERS; i++) {
      String word = call.text(i);
      int most = NAME_CHARACTERS - arguments.length();
      arguments.append('\'').append(word, 0, Math.min(word.length(), most)).append("' ");
    }
    return "ERR unknown command '"
        + shorten(call.text(0))
        + "', with args beginning with: "
        + arguments;
  }

  public static String unknownSubcommand(String command, String subcommand) {
    return "ERR unknown subcommand '"
        + shorten(subcommand)
        + "'. Try "
        + command.toUpperCase(Locale.ROOT)
        + " HELP.";
  }

  /** The error for a known subcommand with arguments that it does not have. */
  public static String subcommandSyntax(Request.Call call) {
    return "ERR unknown subcommand or wrong number of arguments for '"
        + shorten(call.text(1))
        + "'. Try "
        + call.text(0).toUpperCase(Locale.ROOT)
        + " HELP.";
  }

  private static String shorten(String name) {
    return name.substring(0, Math.min(name.length(), NAME_CHARACTERS));
  }
}
