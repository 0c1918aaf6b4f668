package io.github.skywalker.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the script log-tool builds its jar, with replacements for Maven and Java. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
@Tag("real-time")
class LogToolScriptTest {

  private static final Path SCRIPT = Path.of(System.getProperty("basedir", ""), "log-tool");

  @TempDir private Path root;
  private Path jar;
  private Path source;
  private Path builds;

  @BeforeEach
  void createProject() throws IOException {
    root = root.toRealPath(); // As in the script. On macOS, /var is a link to /private/var.
    jar = root.resolve("storage/target/log-tool.jar");
    source = root.resolve("util/src/main/java/Source.java");
    builds = root.resolve("builds");
    Files.createDirectories(source.getParent());
    Files.createDirectories(root.resolve("storage/src/main"));
    for (Path file : new Path[] {source, root.resolve("pom.xml"), builds}) {
      Files.createFile(file);
    }
    Files.createFile(root.resolve("util/pom.xml"));
    Files.createFile(root.resolve("storage/pom.xml"));
    Files.copy(SCRIPT, root.resolve("storage/log-tool"));
    // Like Maven, keeps a jar whose content is the same.
    command(
        "mvn", "echo built >> builds; mkdir -p storage/target; [ -f " + jar + " ] || : > " + jar);
    command("java", "echo \"$@\"");
  }

  private void command(String name, String line) throws IOException {
    Path file = Files.createDirectories(root.resolve("bin")).resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + line + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /** Runs the script, and returns the number of builds until now. */
  private int run() throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", root.resolve("storage/log-tool").toString(), "verify", "data");
    builder.environment().remove("JAVA_HOME");
    builder
        .environment()
        .merge(
            "PATH", root.resolve("bin").toString(), (old, own) -> own + File.pathSeparator + old);
    Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor());
    assertEquals("-Dslf4j.internal.verbosity=ERROR -jar " + jar + " verify data\n", output);
    return Files.readAllLines(builds).size();
  }

  @Test
  void theJarIsBuiltIfItIsMissingOrOlderThanASource() throws Exception {
    assertEquals(1, run());
    assertEquals(1, run(), "the jar is up to date");

    Files.setLastModifiedTime(jar, FileTime.from(Instant.EPOCH));
    assertEquals(2, run(), "the jar is older than the sources");
    assertEquals(2, run(), "Maven has kept the jar, but it is up to date");
  }
}
