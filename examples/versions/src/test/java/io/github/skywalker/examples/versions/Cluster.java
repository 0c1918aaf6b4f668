package io.github.skywalker.examples.versions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@link ClusterProgram} in another JVM. */
final class Cluster {

  private Cluster() {}

  /**
   * Runs the program to its end, which must be successful.
   *
   * @param java the folder of the JDK
   * @param directory an empty directory
   * @param options options of the JVM, including the class path
   * @return the output of the program, including its log
   */
  static String run(Path java, Path directory, List<String> options)
      throws IOException, InterruptedException {
    List<String> command = List.of(java.resolve("bin").resolve("java").toString());
    return run(command, directory, directory.toString(), options);
  }

  /**
   * Like {@link #run(Path, Path, List)}, for a program that sees the directory under another name.
   *
   * @param java the command that starts the JVM, without options
   * @param name the name of the directory for the program
   */
  static String run(List<String> java, Path directory, String name, List<String> options)
      throws IOException, InterruptedException {
    TestAuthority authority = new TestAuthority("authority");
    for (int id = 1; id <= ClusterProgram.NODES; id++) {
      authority.issueNode(directory.resolve("tls-" + id), ClusterProgram.CLUSTER, id);
    }
    List<String> command = new ArrayList<>(java);
    command.add("-Xmx512m");
    command.add("-XX:TieredStopAtLevel=1"); // The process is short-lived.
    command.addAll(options);
    command.add(ClusterProgram.class.getName());
    command.add(name);
    command.add(String.valueOf(FreePorts.findBase(1, 2, 3)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, process.waitFor(), output);
      assertTrue(output.contains(ClusterProgram.DONE), output);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
