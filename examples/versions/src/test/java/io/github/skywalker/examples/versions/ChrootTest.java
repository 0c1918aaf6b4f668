package io.github.skywalker.examples.versions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a cluster in a chroot that contains only a Java runtime, its system libraries and the class
 * path. There is neither {@code /proc} nor {@code /dev}. Needs Linux and the rights of root.
 */
@Tag("extended")
@Tag("real-time")
class ChrootTest {

  private static final Path JAVA = Path.of(System.getProperty("java.home"));

  /** A library in the output of {@code ldd}. */
  private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");

  @TempDir Path root;

  @Test
  void aPlainChrootIsEnough() throws Exception {
    assumeTrue(System.getProperty("os.name").equals("Linux"));
    assumeTrue(System.getProperty("user.name").equals("root"), "only root may use chroot");

    Path runtime = root.resolve("java");
    run(
        JAVA.resolve("bin/jlink").toString(),
        "--add-modules=java.base,java.management,java.naming,java.xml,jdk.crypto.ec",
        "--output=" + runtime);
    copyLibrariesOf(runtime.resolve("bin/java"));
    copyLibrariesOf(runtime.resolve("lib/server/libjvm.so"));
    copyLibrariesOf(runtime.resolve("lib/libnio.so"));
    List<String> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      String copy = "/class-path/" + classPath.size();
      if (Files.exists(Path.of(entry))) {
        copyAll(Path.of(entry), root.resolve(copy.substring(1)));
        classPath.add(copy);
      }
    }

    Cluster.run(
        // The system finds the libraries beside the program only with /proc.
        List.of("env", "LD_LIBRARY_PATH=/java/lib", "chroot", root.toString(), "/java/bin/java"),
        Files.createDirectory(root.resolve("data")),
        "/data",
        List.of("-cp", String.join(File.pathSeparator, classPath)));
  }

  private void copyLibrariesOf(Path program) throws IOException, InterruptedException {
    for (MatchResult library : LIBRARY.matcher(run("ldd", program.toString())).results().toList()) {
      Path source = Path.of(library.group(1));
      Path target = root.resolve(source.toString().substring(1));
      if (!source.startsWith(root) && !Files.exists(target)) {
        Files.createDirectories(target.getParent());
        Files.copy(source.toRealPath(), target);
      }
    }
  }

  private static void copyAll(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path target = to.resolve(from.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
