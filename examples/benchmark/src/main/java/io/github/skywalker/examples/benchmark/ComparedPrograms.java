package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the processes of systems that are compared. */
final class ComparedPrograms {

  /** The name of the library among the systems. */
  static final String LIBRARY = "skywalker";

  /** The system property that names the program of etcd. */
  static final String ETCD = "benchmark.etcd";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "benchmark-data",
      description = "directory on the disk to measure; default ${DEFAULT-VALUE}")
  Path data = Path.of("");

  @Option(
      names = "--java-options",
      paramLabel = "OPTIONS",
      defaultValue = "-Xms768m -Xmx768m -XX:+AlwaysPreTouch",
      description = "options for all JVMs, separated by spaces; default ${DEFAULT-VALUE}")
  private String javaOptions = "";

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      defaultValue = "etcd",
      description =
          "the program of etcd, as a path or a name on the PATH; default ${DEFAULT-VALUE}")
  private String etcd = "";

  @Option(
      names = "--peer",
      paramLabel = "SYSTEM",
      split = ",",
      description =
          "other systems: etcd; for store compare, store steady and ycsb also rheakv; for ycsb also"
              + " rheakv-3-regions and rheakv-12-regions; for sites and groups sofajraft; for locks"
              + " also curator")
  private @Nullable List<String> peers;

  @Option(
      names = "--peer-class-path",
      paramLabel = "PATH",
      description = "test class path of the module peers")
  private @Nullable String peerClassPath;

  /**
   * Returns the command that starts each system, by its name. The library comes first.
   *
   * @param own the main class for the library
   * @param known the main classes in the module {@code peers}, with any first arguments, by the
   *     names of their systems
   */
  Map<String, List<String>> commands(Class<?> own, Map<String, String> known) {
    List<String> options = new ArrayList<>(List.of(javaOptions.split(" ", -1)));
    options.removeIf(String::isEmpty);
    options.add("--add-opens=java.base/java.lang=ALL-UNNAMED"); // for the serializer of SOFAJRaft
    options.add("-D" + ETCD + "=" + etcd);
    Map<String, List<String>> programs = new LinkedHashMap<>();
    programs.put(LIBRARY, program(JavaProcess.command(), options, own.getName()));
    for (String peer : peers == null ? List.<String>of() : peers) {
      String main = known.get(peer);
      if (known.isEmpty()) {
        throw new IllegalArgumentException("--peer: this command measures only the library");
      } else if (main == null) {
        throw new IllegalArgumentException(
            "--peer: expected "
                + String.join(" or ", new TreeSet<>(known.keySet()))
                + "; got "
                + peer);
      }
      if (peerClassPath == null) {
        throw new IllegalArgumentException("--peer needs --peer-class-path");
      } else if (peer.equals("etcd") && !findsEtcd()) {
        throw new IllegalArgumentException(
            "--etcd: the program " + etcd + " was not found. Install etcd, or give its path");
      }
      programs.put(
          peer,
          program(
              JavaProcess.command(peerClassPath),
              options,
              getClass().getPackageName() + "." + main));
    }
    return programs;
  }

  /** The peers run last, so a missing program would otherwise show only after minutes. */
  private boolean findsEtcd() {
    String path = etcd.contains(File.separator) ? "" : System.getenv().getOrDefault("PATH", "");
    return Stream.of(path.split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory).resolve(etcd)));
  }

  private static List<String> program(List<String> java, List<String> options, String main) {
    return Stream.of(java, options, List.of(main.split(" ", -1))).flatMap(List::stream).toList();
  }
}
