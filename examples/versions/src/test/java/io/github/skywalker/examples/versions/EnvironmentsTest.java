package io.github.skywalker.examples.versions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a cluster in JVMs with unusual options. */
@Tag("extended")
@Tag("real-time")
class EnvironmentsTest {

  private static final Path JAVA = Path.of(System.getProperty("java.home"));
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The first JDK that prints a warning when a native library is loaded without permission. */
  private static final int FIRST_WITH_WARNINGS = 24;

  @TempDir Path directory;

  /** The default size of a segment is 64 MiB. */
  @Test
  void theDirectMemoryMayBeSmallerThanASegment() throws Exception {
    Cluster.run(JAVA, directory, List.of("-XX:MaxDirectMemorySize=32m", "-cp", CLASS_PATH));
  }

  /** There is no native LevelDB for aarch64, and its Java port needs this module. */
  @ParameterizedTest
  @ValueSource(strings = {"amd64", "aarch64"})
  void theRuntimeImageMayLackTheModuleJdkUnsupported(String processor) throws Exception {
    Cluster.run(
        JAVA,
        directory,
        List.of(
            "--limit-modules=java.base,java.management,java.naming,java.xml,jdk.crypto.ec",
            "-Dos.arch=" + processor,
            "-cp",
            CLASS_PATH));
  }

  /** The JVM refuses to start if two modules have the same name, or contain the same package. */
  @Test
  void allLibrariesCanBeModules() throws Exception {
    Cluster.run(
        JAVA,
        directory,
        List.of("-p", path(true), "--add-modules=ALL-MODULE-PATH", "-cp", path(false)));
  }

  @Test
  void aModuleNeedsOneRequiresClause(@TempDir Path program) throws Exception {
    Path descriptor =
        Files.writeString(
            directory.resolve("module-info.java"),
            "module program { requires io.github.skywalker.paxos; }");
    Path source =
        Path.of("src/test/java", ClusterProgram.class.getName().replace('.', '/') + ".java");
    String[] compile = {
      "-proc:none",
      "-p",
      path(true),
      "-d",
      program.toString(),
      descriptor.toString(),
      source.toString()
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, compile));

    // The name of the main class follows the options, and the JVM finds it in the module.
    Cluster.run(
        JAVA,
        directory,
        List.of("-p", program + File.pathSeparator + path(true), "--add-modules=program"));
  }

  /** Returns the jars of the libraries, or the rest of the class path. */
  private static String path(boolean ofLibraries) {
    assumeTrue(
        CLASS_PATH.contains("skywalker-paxos"), "Maven makes no jars before the phase \"package\"");
    return Stream.of(CLASS_PATH.split(File.pathSeparator, -1))
        .filter(entry ->
            ofLibraries != (entry.endsWith("-tests.jar") || Files.isDirectory(Path.of(entry))))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Uses the other JDKs that are installed beside the one that runs the tests. */
  @Test
  void newerJdksPrintNoWarnings() throws Exception {
    List<Path> newer = newerJdks();
    assumeTrue(!newer.isEmpty(), "no newer JDK is installed beside " + JAVA);
    for (Path jdk : newer) {
      String output =
          Cluster.run(
              jdk,
              Files.createDirectory(directory.resolve(jdk.getFileName())),
              List.of("--enable-native-access=ALL-UNNAMED", "-cp", CLASS_PATH));
      assertFalse(output.contains("WARNING"), output);
    }
  }

  static List<Path> newerJdks() throws IOException {
    List<Path> newer = new ArrayList<>();
    try (Stream<Path> siblings = Files.list(JAVA.toRealPath().resolveSibling(""))) {
      for (Path jdk : siblings.toList()) {
        Path release = jdk.resolve("release");
        if (Files.isExecutable(jdk.resolve("bin/java"))
            && Files.isReadable(release)
            && version(Files.readString(release)) >= FIRST_WITH_WARNINGS) {
          newer.add(jdk);
        }
      }
    }
    return newer;
  }

  /** Reads the line {@code JAVA_VERSION="25.0.1"} of the file that describes a JDK. */
  private static int version(String release) {
    return release
        .lines()
        .filter(line -> line.startsWith("JAVA_VERSION="))
        .map(line -> line.split("[\".+-]", -1)[1])
        .mapToInt(Integer::parseInt)
        .findFirst()
        .orElse(0);
  }
}
