package io.github.skywalker.examples.torture;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A build of the library with a deliberate defect: one file is compiled with a changed line. Its
 * class files precede the class path of the nodes.
 *
 * @param name the defect
 * @param file the path of the source file in the project
 * @param text the text to replace, which must occur exactly once
 * @param replacement the new text
 */
record BrokenBuild(String name, String file, String text, String replacement) {

  private static final Path ROOT =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("../..").normalize();

  private static final String CORE = "paxos/src/main/java/io/github/skywalker/paxos/protocol/core/";
  private static final String REQUESTS =
      "network/src/main/java/io/github/skywalker/network/requests/";

  static final BrokenBuild REPLY_BEFORE_SYNC =
      new BrokenBuild(
          "reply before sync",
          CORE + "StepOutput.java",
          "if (!hasWrites() && durable >= serial) {",
          "if (true) {");

  static final BrokenBuild READS_WITHOUT_MAJORITY =
      new BrokenBuild(
          "reads without majority",
          CORE + "ReadRounds.java",
          "return sorted[nodes.length - (nodes.length / 2 + 1)];",
          "return sent;");

  static final BrokenBuild REPETITIONS_ARE_EXECUTED =
      new BrokenBuild(
          "repetitions are executed",
          "machine/src/main/java/io/github/skywalker/machine/SessionTable.java",
          "session.lastSequence += count - repeated;",
          "session.lastSequence += count - repeated; repeated = 0;");

  static final BrokenBuild CANCELLED_WITHOUT_ASKING =
      new BrokenBuild(
          "cancelled without asking",
          REQUESTS + "Proposal.java",
          "ifCancelled = why;",
          "ifCancelled = why; end(why);");

  static final BrokenBuild NEWEST_PROPOSAL_FIRST =
      new BrokenBuild(
          "newest proposal first",
          REQUESTS + "Session.java",
          "unnumbered.add(proposal)",
          "unnumbered.addFirst(proposal)");

  static final BrokenBuild NO_INVITATIONS =
      new BrokenBuild(
          "no invitations",
          "paxos/src/main/java/io/github/skywalker/paxos/managed/Joining.java",
          "forEach(this::invite)",
          "close()");

  /** The replay after a close throws if a value has a step of the feed, and opens a session. */
  static final BrokenBuild REPLAY_THROWS =
      new BrokenBuild(
          "replay throws",
          "machine/src/main/java/io/github/skywalker/machine/CommandPipeline.java",
          "FeedPass.withoutSteps(commands)",
          "commands.spans().stream().anyMatch(span -> span.step().sequence() == 0)"
              + " ? null : FeedPass.withoutSteps(commands)");

  static List<BrokenBuild> all() {
    return List.of(
        REPLY_BEFORE_SYNC,
        READS_WITHOUT_MAJORITY,
        REPETITIONS_ARE_EXECUTED,
        CANCELLED_WITHOUT_ASKING,
        NEWEST_PROPOSAL_FIRST,
        NO_INVITATIONS,
        REPLAY_THROWS);
  }

  /**
   * Compiles the changed file.
   *
   * @param directory receives the class files
   */
  void compile(Path directory) throws IOException {
    Path source = ROOT.resolve(file);
    String sound = Files.readString(source);
    int at = sound.indexOf(text);
    if (at < 0 || sound.indexOf(text, at + 1) >= 0) {
      throw new IllegalStateException(
          "\""
              + name
              + "\": the text to replace does not occur exactly once in "
              + file
              + ": "
              + text);
    }
    String broken = sound.substring(0, at) + replacement + sound.substring(at + text.length());
    JavaFileObject unit =
        new SimpleJavaFileObject(
            URI.create("string:///" + source.getFileName()), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return broken;
          }
        };
    StringWriter complaints = new StringWriter();
    List<String> options =
        List.of(
            "-proc:none",
            "-nowarn",
            "-d",
            Files.createDirectories(directory).toString(),
            "-cp",
            System.getProperty("java.class.path"));
    if (!ToolProvider.getSystemJavaCompiler()
        .getTask(complaints, null, null, options, null, List.of(unit))
        .call()) {
      throw new IllegalStateException("\"" + name + "\" does not compile: " + complaints);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
