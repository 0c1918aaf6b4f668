package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Figures;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Properties;

/**
 * Stores the figures of completed pieces of a long run. The files belong to one state of the
 * sources, so that results of other sources are not reused.
 */
final class FiguresFile {

  private final Path directory;

  FiguresFile(Path directory, String sources) {
    this.directory = directory.resolve(sources);
  }

  private Path file(long from, int seedCount) {
    return directory.resolve(from + "-" + (from + seedCount - 1) + ".properties");
  }

  /** Reads the figures of a piece, or returns null if it is not complete. */
  Figures read(long from, int seedCount) throws IOException {
    Path file = file(from, seedCount);
    if (!Files.exists(file)) {
      return null;
    }
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      properties.load(reader);
    }
    Figures figures = new Figures();
    for (String what : properties.stringPropertyNames()) {
      figures.add(what, Long.parseLong(properties.getProperty(what)));
    }
    return figures;
  }

  /** Writes the figures of a piece. */
  void write(long from, int seedCount, Figures figures) throws IOException {
    Files.createDirectories(directory);
    Path aside = directory.resolve("aside");
    try (BufferedWriter out = Files.newBufferedWriter(aside, StandardCharsets.UTF_8)) {
      for (Map.Entry<String, Long> each : figures.counts().entrySet()) {
        out.write(each.getKey().replace(" ", "\\ ").replace(":", "\\:"));
        out.write(" = " + each.getValue() + "\n");
      }
    }
    Files.move(aside, file(from, seedCount), StandardCopyOption.REPLACE_EXISTING);
  }
}
