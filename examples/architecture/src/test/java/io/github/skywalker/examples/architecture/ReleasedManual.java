package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The manual of the last release, with its Java blocks as sources of the package {@code example}.
 * This command writes its archive:
 *
 * <pre>
 * git archive --format=zip -o VERSION.zip COMMIT README.md 'api/docs/*.md' paxos/docs/testkit.md paxos/docs/replay.md
 * </pre>
 *
 * <p>A block that is no whole file becomes part of a class, as {@code frames.txt} describes. That
 * class sees the names in {@code context.txt}.
 */
final class ReleasedManual {

  private static final Path FOLDER = Path.of("src/test/resources/released-manual");

  static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```$");
  private static final Pattern FIRST_TYPE =
      Pattern.compile("(?m)^(?:public final )?(?:class|record) (\\w+)");
  private static final String PACKAGE = "package example;";
  static final List<String> STATEMENTS = List.of("", "", "void run() throws Exception { $ }");

  /** This block shows a machine of another library. */
  private static final String FOREIGN = "class OldMachine extends StateMachineAdapter";

  private ReleasedManual() {}

  /**
   * Returns the text of each page, by the name of its file; the index is {@code docs/README.md}.
   */
  static Map<String, String> pages() throws IOException {
    Map<String, String> pages = new TreeMap<>();
    try (ZipFile archive =
        new ZipFile(FOLDER.resolve(PromisedApi.LAST_RELEASE + ".zip").toFile())) {
      for (ZipEntry entry : Collections.list(archive.entries())) {
        if (!entry.isDirectory()) {
          pages.put(
              entry.getName().replaceFirst(".*/(?!README)", ""),
              new String(archive.getInputStream(entry).readAllBytes(), UTF_8));
        }
      }
    }
    return pages;
  }

  /** Returns the source of the class with the reader's variables and code. */
  static String context() throws IOException {
    return PACKAGE + Files.readString(FOLDER.resolve("context.txt"));
  }

  /** Returns the package and the imports of a fragment. */
  static String header() throws IOException {
    String context = context();
    return context.substring(0, context.indexOf("/**")) + "import static example.Context.*;\n";
  }

  /** Returns the sources, by the name of their first type. */
  static Map<String, String> sources() throws IOException {
    String header = header();
    Map<String, List<String>> frames = frames();
    Map<String, String> sources = new TreeMap<>(Map.of("Context", context()));
    for (Map.Entry<String, String> page : pages().entrySet()) {
      for (MatchResult block : BLOCK.matcher(page.getValue()).results().toList()) {
        String code = block.group(1);
        String place =
            page.getKey() + ":" + page.getValue().substring(0, block.start(1)).lines().count();
        if (code.startsWith(PACKAGE) || code.startsWith("import ")) {
          String name = FIRST_TYPE.matcher(code).results().findFirst().orElseThrow().group(1);
          if (sources.put(name, PACKAGE + code.replace(PACKAGE, "")) != null) {
            throw new IllegalStateException("A second class " + name + " is at " + place);
          }
        } else if (!code.contains(FOREIGN)) {
          String name = place.replace(".md", "").replaceAll("\\W", "_");
          sources.put(name, header + framed(name, code, frames.getOrDefault(place, STATEMENTS)));
        }
      }
    }
    return sources;
  }

  static String framed(String name, String code, List<String> frame) {
    String body = frame.get(2);
    if (frame.size() > 3) {
      int second = code.indexOf(frame.get(3));
      body = body.replace("$1", code.substring(0, second)).replace("$2", code.substring(second));
    } else {
      body = body.replace("$", code);
    }
    return "abstract class " + name + " " + frame.get(1) + " {\n" + body + "}\n";
  }

  private static Map<String, List<String>> frames() throws IOException {
    Map<String, List<String>> frames = new HashMap<>();
    for (String line : Files.readAllLines(FOLDER.resolve("frames.txt"))) {
      if (!line.isBlank() && !line.startsWith("#")) {
        List<String> columns = List.of(line.split(" *\\| *", -1));
        frames.put(columns.get(0), columns);
      }
    }
    return frames;
  }
}
