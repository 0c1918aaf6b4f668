package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Version;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the pages of the manual: links, example programs and the version. */
final class DocumentationTest {

  private static final Path ROOT =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("..").normalize();

  private static final Path GETTING_STARTED = ROOT.resolve("api/docs/getting-started.md");

  private static final int MAX_PROGRAM_LINES = 40;

  private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern INDENTED = Pattern.compile("(?m)^ {4}.*$");
  private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern EXTERNAL = Pattern.compile("[a-z]+:.*");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*?) *$");
  private static final Pattern PROGRAM = Pattern.compile("(?ms)^```java\n(import .*?)^```$");
  private static final Pattern PROGRAM_NAME = Pattern.compile("(?m)^class (\\w+)");

  @TempDir Path directory;

  @Test
  void everyLinkLeadsToAFileAndAHeadingThatExist() throws IOException {
    List<String> broken = new ArrayList<>();
    int links = 0;
    for (Path page : pages()) {
      String text = withoutPrograms(Files.readString(page, UTF_8));
      for (MatchResult link : all(LINK, CODE.matcher(text).replaceAll(""))) {
        String target = link.group(1);
        if (!EXTERNAL.matcher(target).matches()) {
          links++;
          if (!exists(page, target)) {
            broken.add(ROOT.relativize(page) + ": " + target);
          }
        }
      }
    }

    assertEquals(List.of(), broken);
    assertTrue(links > 0, "no link was found");
  }

  private static boolean exists(Path page, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return file.startsWith(ROOT)
        && Files.exists(file)
        && (parts.length == 1 || (Files.isRegularFile(file) && anchors(file).contains(parts[1])));
  }

  /** The anchors that GitHub gives to the headings of a page. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    Map<String, Integer> count = new HashMap<>();
    for (MatchResult heading : all(HEADING, withoutPrograms(Files.readString(page, UTF_8)))) {
      String words = heading.group(1).toLowerCase(Locale.ROOT);
      String anchor = words.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
      int before = count.merge(anchor, 1, Integer::sum) - 1;
      anchors.add(before == 0 ? anchor : anchor + "-" + before);
    }
    return anchors;
  }

  private static String withoutPrograms(String text) {
    return INDENTED.matcher(FENCED.matcher(text).replaceAll("")).replaceAll("");
  }

  private static List<MatchResult> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }

  private static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path visited, BasicFileAttributes attributes) {
            String name = visited.getFileName().toString();
            boolean isSource =
                visited.equals(ROOT) || (!name.startsWith(".") && !name.equals("target"));
            return isSource ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(".md")) {
              pages.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return pages;
  }

  @Test
  void theReadingOrderNamesEachFileOfTheCore() throws IOException {
    String page = Files.readString(ROOT.resolve("paxos/docs/architecture.md"), UTF_8);
    Path core = ROOT.resolve("paxos/src/main/java/io/github/skywalker/paxos/protocol/core");
    try (Stream<Path> files = Files.list(core)) {
      assertEquals(
          List.of(),
          files
              .map(file -> "core/" + file.getFileName())
              .filter(name -> !page.contains(name + ")"))
              .toList(),
          "Add these files to the reading order in architecture.md");
    }
  }

  @Test
  void theDependencyHasTheVersionOfThisBuild() throws IOException {
    for (Path page : List.of(ROOT.resolve("README.md"), GETTING_STARTED)) {
      String version = "<version>" + Version.CURRENT + "</version>";
      assertTrue(Files.readString(page, UTF_8).contains(version), page + " lacks " + version);
    }
  }

  @Test
  void theExampleProgramsCompile() throws IOException {
    List<MatchResult> programs = new ArrayList<>();
    for (Path page : pages()) {
      programs.addAll(all(PROGRAM, Files.readString(page, UTF_8)));
    }
    // This module cannot depend on tables. ManualTest of the example "queue" runs those programs.
    programs.removeIf(program -> program.group(1).contains("skywalker.machine.tables"));

    assertFalse(programs.isEmpty());
    // Other pages use the machine of the README.
    compile(all(PROGRAM, Files.readString(ROOT.resolve("README.md"), UTF_8)).get(0).group(1));
    for (MatchResult program : programs) {
      compile(program.group(1));
    }
  }

  private void compile(String program) throws IOException {
    assertTrue(program.lines().count() <= MAX_PROGRAM_LINES, "an example program has grown");
    String name = all(PROGRAM_NAME, program).get(0).group(1);
    Path source = Files.writeString(directory.resolve(name + ".java"), program);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    String classPath = System.getProperty("java.class.path") + File.pathSeparator + directory;
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      boolean compiled =
          compiler
              .getTask(
                  said,
                  files,
                  null,
                  List.of("-Xlint:deprecation", "-cp", classPath, "-d", directory.toString()),
                  null,
                  files.getJavaFileObjects(source))
              .call();
      assertEquals("", said.toString());
      assertTrue(compiled);
    }
  }
}
