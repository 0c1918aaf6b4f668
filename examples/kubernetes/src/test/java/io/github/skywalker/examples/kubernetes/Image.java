package io.github.skywalker.examples.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The content of a {@code Containerfile}. The JVM and the libraries of this computer take the place
 * of its base image.
 *
 * @param files the sources of the copied files, by their paths in the image
 */
record Image(Map<String, Path> files, Map<String, String> environment, List<String> entryPoint) {

  /** Reads the recipe of the example whose name the image has, with any registry and tag. */
  static Image named(String image) throws IOException {
    Path example = Scenario.EXAMPLES.resolve(image.replaceAll(".*/|:.*", ""));
    Map<String, Path> files = new HashMap<>();
    Map<String, String> environment = new HashMap<>();
    List<String> entryPoint = List.of();
    for (String line : Files.readAllLines(example.resolve("Containerfile"))) {
      List<String> words = List.of(line.split(" ", -1));
      switch (words.get(0)) {
        case "#", "FROM", "USER" -> {} // The manifests set the user.
        case "COPY" -> files.put(words.get(2), example.resolve(words.get(1)).toRealPath());
        case "ENV" ->
            words.stream()
                .skip(1)
                .map(word -> word.split("=", 2))
                .forEach(pair -> environment.put(pair[0], pair[1]));
        case "ENTRYPOINT" ->
            entryPoint = Json.parse(line.split(" ", 2)[1]).list().stream().map(Json::text).toList();
        default -> throw new IOException("The test does not know this instruction: " + line);
      }
    }
    return new Image(files, environment, entryPoint);
  }
}
