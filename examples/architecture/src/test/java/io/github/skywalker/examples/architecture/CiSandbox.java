package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A git repository with copies of the scripts in {@code .ci}, in which a test replaces others. */
final class CiSandbox {

  private final Path root;
  private String output = "";

  CiSandbox(Path root) throws IOException, InterruptedException {
    this.root = root;
    Files.createDirectories(root.resolve(".ci"));
    for (String name : List.of("commit.sh", "steps.sh", "explore", "release")) {
      write(".ci/" + name, Files.readString(Builds.ROOT.resolve(".ci").resolve(name)));
    }
    write(".ci/open-failures.txt", "# A comment is no failure.\n");
    write(".gitignore", "*\n!subject\n");
    write("subject", "first");
    assertEquals(0, run("git init -q"), output);
    commit();
  }

  /** Writes a file that can be executed. */
  void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }

  /** Returns the lines of a file, or none if it does not exist. */
  List<String> lines(String name) throws IOException {
    Path file = root.resolve(name);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  List<String> openFailures() throws IOException {
    return lines(".ci/open-failures.txt").stream().skip(1).toList();
  }

  /** Commits the file {@code subject}, and returns the name of the commit. */
  String commit() throws IOException, InterruptedException {
    String git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
    String commit = git + " commit -q --allow-empty -m test";
    assertEquals(0, run("git add -A && " + commit + " && git rev-parse --short HEAD"), output);
    return output.strip();
  }

  /** Returns the exit status of a script. Programs in {@code bin} replace those of the system. */
  int run(String script) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("SKYWALKER_CACHE", root.resolve("cache").toString());
    builder.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
    Process bash = builder.start();
    output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    return bash.waitFor();
  }

  /** The output of the last script. */
  String output() {
    return output;
  }
}
