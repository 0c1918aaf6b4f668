package io.github.skywalker.examples.service.cli;

import io.github.skywalker.examples.service.process.JavaProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Builds the commands that start this program. */
public final class LaunchCommand {

  /**
   * The system property that holds the path of the launcher script. If it is set, the commands for
   * the user start with the script.
   */
  private static final String SCRIPT_PROPERTY = "service.script";

  /**
   * The system property in which the launcher script gives the JVM options of child processes, one
   * in each line.
   */
  private static final String NODE_OPTIONS_PROPERTY = "service.nodeOptions";

  private static final String MAIN_CLASS = Program.property("mainClass");

  private static final Pattern HEAP = Pattern.compile("-Xm[nsx]|HeapSize|RAMPercentage");
  private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC\\b");

  private LaunchCommand() {}

  /** Returns a command that the user can type in a terminal. */
  public static String line(List<String> words) {
    List<String> quoted = new ArrayList<>(List.of(name()));
    words.forEach(word -> quoted.add(quote(word)));
    return String.join(" ", quoted);
  }

  private static String name() {
    String script = System.getProperty(SCRIPT_PROPERTY);
    return script != null
        ? quote(script)
        : "java -cp " + quote(System.getProperty("java.class.path")) + " " + MAIN_CLASS;
  }

  /** Returns the command for a child process with the same JVM and class path. */
  public static List<String> command(List<String> words) {
    List<String> command = new ArrayList<>();
    command.add(JavaProcess.java());
    String options = System.getProperty(NODE_OPTIONS_PROPERTY);
    String classPath = System.getProperty("java.class.path");
    command.addAll(
        defaultOptions(
            options
                + " "
                + System.getenv("JDK_JAVA_OPTIONS")
                + " "
                + System.getenv("JAVA_TOOL_OPTIONS")));
    if (options == null) {
      command.addAll(List.of("-cp", classPath, MAIN_CLASS));
    } else {
      command.addAll(options.lines().toList());
      // The manifest of the jar allows native access.
      command.addAll(List.of("-jar", classPath));
    }
    command.addAll(words);
    return command;
  }

  /**
   * Returns the service's default JVM options for its nodes. Omits the heap size or the collector
   * if the user's options, {@code chosen}, set one.
   */
  private static List<String> defaultOptions(String chosen) {
    List<String> options =
        new ArrayList<>(
            List.of(Program.property("nodeOptions", "-Xmx256m -XX:+UseSerialGC").split(" ", 0)));
    for (Pattern kind : List.of(HEAP, COLLECTOR)) {
      if (kind.matcher(chosen).find()) {
        options.removeIf(kind.asPredicate());
      }
    }
    return options;
  }

  /** Quotes a word for a shell, if this is necessary. */
  public static String quote(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
