package io.github.skywalker.examples.torture.service;

import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.cluster.ServiceSettings;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * The jar of a real server. The run uses a copy, so that a build does not change it meanwhile.
 * Thread: any.
 */
public final class ServerJar {

  /** The option that makes a server stop when its standard input ends. */
  public static final String STOP_AT_END_OF_INPUT = "--stop-at-end-of-input";

  /** The exit code of a command that has failed, and of a server that cannot start. */
  private static final int FAILED = 1;

  /** The exit code of a server whose node has halted or closed. */
  private static final int HALTED = 4;

  private final List<String> program;

  /** Copies the jar into the directory of the run. */
  public ServerJar(RunSettings settings) throws IOException {
    this(settings, jarOf(settings.service()), "--jar", settings.service().kind() + ".jar");
  }

  /** Copies the jar that an option of the command line names. */
  public ServerJar(RunSettings settings, Path jar, String option, String nameOfCopy)
      throws IOException {
    ServiceSettings.Kind kind = settings.service().kind();
    if (!Files.isRegularFile(jar)) {
      throw new IOException(
          jar
              + " does not exist. Build it with \"mvn package -DskipTests\", or give another "
              + option
              + ".");
    }
    String mainClass = mainClass(jar, option);
    if (!mainClass.contains("." + kind.program() + ".")) {
      throw new IOException(option + ": " + jar + " is not a jar of " + kind.program());
    }
    Path copy = Files.copy(jar, settings.directory().resolve(nameOfCopy));
    this.program = List.of("-cp", settings.classPath(copy.toString()), mainClass);
  }

  private static Path jarOf(ServiceSettings service) throws IOException {
    return service.jar().isPresent() ? service.jar().get() : builtJar(service.kind());
  }

  /** Returns the place of a service's jar in the checkout that has built this program. */
  public static Path builtJar(ServiceSettings.Kind kind) throws IOException {
    try {
      URI own = ServerJar.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      return Path.of(own)
          .resolve("../../../" + kind.program() + "/target/" + kind.program() + ".jar")
          .normalize();
    } catch (URISyntaxException unknown) {
      throw new IOException("The checkout cannot be found; give --jar", unknown);
    }
  }

  private static String mainClass(Path jar, String option) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      Manifest manifest = Objects.requireNonNullElseGet(file.getManifest(), Manifest::new);
      return Objects.requireNonNullElse(
          manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS), "");
    } catch (IOException unreadable) {
      throw new IOException(option + ": " + jar + ": " + unreadable.getMessage(), unreadable);
    }
  }

  /** Returns the class path, the main class and the arguments, in a list that may be extended. */
  public List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(arguments));
    return command;
  }

  /** Returns the class path and the main class of the command {@code skywalker} in this jar. */
  public List<String> tool() {
    return List.of(program.get(0), program.get(1), "io.github.skywalker.paxos.tool.Main");
  }

  /** See {@link Service#isReady}. All servers open their admin page last. */
  public static boolean isReady(String line) {
    return line.matches("node \\d+ has an admin page on .*");
  }

  /** See {@link Service#isRefusal}. A wrong option (2) and a lack of memory (3) are errors. */
  public static boolean isRefusal(int exitCode) {
    return exitCode == FAILED || exitCode == HALTED;
  }

  /** Counts the threads and open files of a server. Its heap is limited by {@code -Xmx} alone. */
  public static Resources measure(long pid, Path data) throws IOException {
    int files = 0;
    for (Path link : list(pid, "fd")) {
      try {
        files += Files.readSymbolicLink(link).startsWith(data) ? 0 : 1;
      } catch (NoSuchFileException closedMeanwhile) {
        // The file is not open any more.
      }
    }
    return new Resources(list(pid, "task").size(), files, OptionalLong.empty());
  }

  private static List<Path> list(long pid, String directory) throws IOException {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
      return entries.toList();
    }
  }
}
