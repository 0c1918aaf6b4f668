package io.github.skywalker.examples.architecture;

import static io.github.skywalker.examples.architecture.PromisedApi.LAST_RELEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.operations.Operations;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the {@link PromisedApi} with that of the last release. Each change that breaks programs
 * must be in the table "Removed names" of {@code releases.md}. {@code .ci/released-data} writes the
 * classes of the release.
 */
class PublicApiTest {

  private static final Path RELEASES = Builds.ROOT.resolve("api/docs/releases.md");

  /** A row of the table of removed names that has a replacement. */
  private static final Pattern ROW = Pattern.compile("(?m)^\\| (`[^|]+) \\| [^| ][^|]* \\|$");

  private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");

  /** A verdict, and a type before and after a change. */
  private static final String CHANGES =
      """
      breaks | interface T { void a(); }                 | interface T {}
      breaks | interface T {}                            | interface U {}
      breaks | interface T { int a(); }                  | interface T { long a(); }
      breaks | interface T {}                            | interface T { void a(); }
      breaks | interface T { default void a() {} }       | interface T { void a(); }
      breaks | interface T { void a(); }                 | interface T { void a() throws Exception; }
      breaks | interface T { void a() throws Exception; }| interface T { void a(); }
      breaks | interface T { void a(int... b); }         | interface T { void a(int[] b); }
      breaks | interface T {}                            | interface T extends Runnable {}
      breaks | interface T {}                            | sealed interface T { record U() implements T {} }
      breaks | interface T<A> {}                         | interface T<A extends Number> {}
      breaks | interface T { <A> void a(List<A> b); }    | interface T { <A extends Number> void a(List<A> b); }
      breaks | interface T { List<List<Long>> a(); }     | interface T { List<List<Byte>> a(); }
      breaks | interface T { String a(); }               | interface T { @Nullable String a(); }
      breaks | interface T { void a(@Nullable Long b); } | interface T { void a(Long b); }
      breaks | @NullMarked interface T {}                | interface T {}
      breaks | interface T { int A = 1; }                | interface T { int A = 2; }
      breaks | class T {}                                | final class T {}
      breaks | class T { protected void a() {} }         | class T {}
      breaks | class T { public void a() {} }            | class T { public static void a() {} }
      breaks | record T(int a) {}                        | record T(int a, int b) {}
      breaks | enum T { A, B }                           | enum T { A }
      breaks | enum Status { A }                         | enum Status { A, B }
      breaks | class T { public T(int a) {} }            | class T { T(int a) {} }
      breaks | class T { protected T(int a) {} }         | class T { protected T(long a) {} }
      breaks | interface T extends Runnable {}           | interface T {}
      breaks | interface T {}                            | interface T extends Runnable {}
      fits   | interface T { default void run() {} }     | interface T extends Runnable { default void run() {} }
      fits   | final class T { T(int a) {} }             | final class T { T(long a) {} }
      fits   | enum T { A }                              | enum T { A, B }
      fits   | interface T {}                            | interface T { default void a() {} }
      fits   | interface T {}                            | interface T { interface U { void a(); } }
      fits   | interface T { void a(); }                 | interface T { @Deprecated default void a() {} }
      fits   | record T(int a) {}                        | record T(int a, int b) { public T(int a) { this(a, 0); } }
      """;

  @TempDir Path directory;

  @Test
  void eachBreakingChangeIsListedAndTheVersionRisesWithTheApi() throws Exception {
    ApiChanges changes =
        ApiChanges.between(
            Path.of("src/test/resources/released-api", LAST_RELEASE + ".zip"), present());

    assertEquals(
        Map.of(),
        unlisted(changes, Files.readString(RELEASES)),
        "Undo these changes, or add them with their replacements to \"Removed names\" in "
            + RELEASES);
    assertTrue(
        !changes.hasAdditions()
            || Version.parse(PaxosNode.version()).compareTo(Version.parse(LAST_RELEASE)) > 0,
        "The API has grown since the last release: raise the version in all poms and the manual.");
  }

  /** Returns the changes that the page lacks: one detail for each name. */
  private static Map<String, String> unlisted(ApiChanges changes, String page) {
    Set<String> listed = listedIn(page);
    Map<String, String> unlisted = new TreeMap<>();
    changes.breaches().stream()
        .filter(breach -> !listed.contains(breach.name()))
        .forEach(breach -> unlisted.put(breach.name(), breach.detail()));
    return unlisted;
  }

  /** Returns the names in the first column of the table. */
  private static Set<String> listedIn(String page) {
    String section = page.split("\n## Removed names\n", 2)[1].split("\n#", 2)[0];
    return ROW.matcher(section)
        .results()
        .flatMap(row -> CODE.matcher(row.group(1)).results())
        .map(name -> name.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  void aChangeIsListedOnlyByItsOwnNameWithAReplacement() throws Exception {
    List<String> rows =
        List.of(
            "| interface A { void a(); void b(); int C = 1; } | interface A {}",
            "| interface B { default void a() {} } | interface B { void a(); void b(); }",
            "| record C(int a) { public C() { this(0); } } | record C(int a) {}",
            "| interface D { void a(); } |");
    ApiChanges changes = ApiChanges.between(samples(rows, 1), samples(rows, 2));
    String page =
        """
        | `Sample.D` | in another section |

        ## Removed names

        | `Sample.A`, `Sample.A.a` | `Sample.A.b` |
        | `Sample.A.C` | |
        """;

    assertEquals(
        Set.of("Sample.A.b", "Sample.A.C", "implements Sample.B", "new Sample.C", "Sample.D"),
        unlisted(changes, page).keySet());
  }

  /** The page on releases is left out, because it lists the deprecated calls. */
  @Test
  void theReleasedManualNamesNoRemovedMember() throws IOException {
    List<String> named = new ArrayList<>();
    Set<String> removed = listedIn(Files.readString(RELEASES));
    ReleasedManual.pages()
        .forEach((page, text) ->
            CODE.matcher(text)
                .results()
                .map(code -> code.group(1).replaceFirst("\\(.*", ""))
                .filter(code -> !page.equals("releases.md") && code.contains("."))
                .filter(code -> removed.stream().anyMatch(code::equalsIgnoreCase))
                .forEach(code -> named.add(page + ": " + code)));

    // That page names the call only as the cause of a delay.
    assertEquals(List.of("metrics.md: Catalog.holdMessages"), named);
  }

  /** A program can import all types of all packages, except of the one for shells. */
  @Test
  void noTwoPublicTypesHaveTheSameName() throws Exception {
    Map<String, String> types = new HashMap<>();
    List<String> ambiguous = new ArrayList<>();
    try (ZipFile present = new ZipFile(present().toFile())) {
      for (ZipEntry entry : Collections.list(present.entries())) {
        if (entry.getName().endsWith("package-info.class")) {
          continue;
        }
        Class<?> type =
            Class.forName(
                entry.getName().replace(".class", "").replace('/', '.'),
                false,
                getClass().getClassLoader());
        if (!type.getPackageName().equals(Operations.class.getPackageName())
            && type.getEnclosingClass() == null
            && Modifier.isPublic(type.getModifiers())) {
          String other = types.put(type.getSimpleName(), type.getName());
          if (other != null) {
            ambiguous.add(other + " and " + type.getName());
          }
        }
      }
    }

    assertEquals(List.of(), ambiguous);
    assertTrue(
        types.keySet().containsAll(Set.of("Row", "RocksMachine", "Node", "Service", "Codec")));
  }

  private Path present() throws IOException {
    return archive(
        "present",
        PromisedApi::contains,
        Builds.modules().stream().map(Builds::classes).toArray(Path[]::new));
  }

  @Test
  void exactlyTheChangesThatBreakProgramsAreFound() throws Exception {
    List<String> rows = CHANGES.lines().toList();

    Path before = samples(rows, 1);
    ApiChanges changes = ApiChanges.between(before, samples(rows, 2));

    String found = changes.breaches().toString();
    assertEquals(
        List.of(),
        rows.stream()
            .filter(
                row -> row.startsWith("breaks") != found.contains("row" + rows.indexOf(row) + "."))
            .toList());
    assertTrue(changes.hasAdditions());
    assertEquals(new ApiChanges(List.of(), false), ApiChanges.between(before, before));
  }

  private Path samples(List<String> rows, int column) throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (String row : rows) {
      sources.put(
          "row" + sources.size(),
          "import java.util.List; import org.jspecify.annotations.*; public interface Sample { "
              + row.split("\\|", -1)[column]
              + " }");
    }
    return archive(
        "samples-" + column,
        type -> true,
        Builds.compile(directory.resolve("column-" + column), sources));
  }

  /** Packs the classes whose names meet a condition, since japicmp reads only archives. */
  private Path archive(String name, Predicate<String> isWanted, Path... folders)
      throws IOException {
    Path archive = directory.resolve(name + ".jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Path folder : folders) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.toList()) {
            String entry = folder.relativize(file).toString().replace('\\', '/');
            if (entry.endsWith(".class")
                && isWanted.test(entry.replace(".class", "").replace('/', '.'))) {
              out.putNextEntry(new ZipEntry(entry));
              Files.copy(file, out);
            }
          }
        }
      }
    }
    return archive;
  }
}
