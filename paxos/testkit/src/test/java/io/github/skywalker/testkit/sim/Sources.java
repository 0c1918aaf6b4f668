package io.github.skywalker.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Finds the source files of the project, and computes their fingerprint. */
final class Sources {

  private static final Path ROOT =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("../..").normalize();

  private static final List<String> MODULES =
      List.of(
          "api",
          "api/coordination",
          "util",
          "util/simulation",
          "storage",
          "storage/disk",
          "machine",
          "network",
          "paxos",
          "paxos/testkit");

  private Sources() {}

  /** The root directory of the project. */
  static Path root() {
    return ROOT;
  }

  /** A checksum of all sources that a simulation depends on. */
  static String fingerprint() {
    CRC32C sum = new CRC32C();
    for (String module : MODULES) {
      for (String part : List.of("src/main/java", "src/test/java")) {
        add(sum, ROOT.resolve(module).resolve(part));
      }
    }
    return Long.toHexString(sum.getValue());
  }

  /** Returns the production source files. */
  static List<Path> production() throws IOException {
    List<Path> found = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
      }
    }
    return found;
  }

  /** Finds the production source file with this name. */
  static Path named(String name) throws IOException {
    List<Path> found = production().stream().filter(file -> file.endsWith(name)).toList();
    if (found.size() != 1) {
      throw new IllegalStateException("Not one file of the name " + name + ": " + found);
    }
    return found.get(0);
  }

  private static void add(CRC32C sum, Path folder) {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        sum.update(Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
