package io.github.skywalker.examples.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The classes to check: those of this build, and small samples that break a rule. */
final class Builds {

  static final Path ROOT =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("../..").normalize();

  private Builds() {}

  /** The modules that have main code, such as {@code paxos/admin}. */
  static List<String> modules() throws IOException {
    List<String> modules = new ArrayList<>();
    for (Path parent : List.of(ROOT, ROOT.resolve("examples"))) {
      Pattern.compile("<module>(.+)</module>")
          .matcher(Files.readString(parent.resolve("pom.xml")))
          .results()
          .map(found -> ROOT.relativize(parent.resolve(found.group(1))).toString())
          .map(module -> module.replace('\\', '/'))
          .map(module -> module.replace('\\', '/'))
          .filter(module -> Files.exists(ROOT.resolve(module).resolve("src/main")))
          .forEach(modules::add);
    }
    return modules;
  }

  /** The compiled classes of a module, such as {@code paxos/admin}. */
  static Path classes(String module) {
    return ROOT.resolve(module).resolve("target/classes");
  }

  /** Compiles a class {@code Sample} in each of the given packages, and returns the directory. */
  static Path compile(Path directory, Map<String, String> sourceByPackage) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-g", "-d", directory.toString()));
    for (Map.Entry<String, String> source : sourceByPackage.entrySet()) {
      Path file =
          Files.createDirectories(directory.resolve(source.getKey())).resolve("Sample.java");
      Files.writeString(file, "package " + source.getKey() + "; " + source.getValue());
      arguments.add(file.toString());
    }
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new)));
    return directory;
  }
}
