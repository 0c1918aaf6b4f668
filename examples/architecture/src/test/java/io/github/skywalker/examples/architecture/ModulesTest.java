package io.github.skywalker.examples.architecture;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.github.skywalker.api.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the module descriptors in the jars of the library with the classes and the manual. */
@Tag("lint")
class ModulesTest {

  private static final Map<Path, ModuleDescriptor> BY_JAR = new HashMap<>();
  private static final Map<Path, Boolean> IS_EXAMPLE = new HashMap<>();
  private static final Set<ModuleDescriptor> LIBRARY = new TreeSet<>();

  /** The packages that each module uses, as "package to module". */
  private static final Set<String> USED = new TreeSet<>();

  private static final Set<String> FAULTS = new TreeSet<>();

  @BeforeAll
  static void readJars() throws Exception {
    assumeTrue(
        jarOf(Node.class).toString().endsWith(".jar"), "Maven makes no jars before \"package\"");
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    for (String module : Builds.modules()) {
      if (!module.startsWith("examples/")) {
        read(module);
      }
    }
  }

  private static void read(String module) throws ReflectiveOperationException {
    JavaClasses classes = new ClassFileImporter().importPath(Builds.classes(module));
    Rules rules = new Rules(classes);
    for (JavaClass type : classes) {
      ModuleDescriptor from = moduleOf(type.reflect());
      LIBRARY.add(from);
      for (String name : rules.uses(type)) {
        check(from, Class.forName(name, false, ModulesTest.class.getClassLoader()));
      }
    }
  }

  private static void check(ModuleDescriptor from, Class<?> used) {
    ModuleDescriptor to = moduleOf(used);
    if (to.equals(from)) {
      return;
    }
    if (from.requires().stream().noneMatch(required -> required.name().equals(to.name()))) {
      FAULTS.add(from.name() + " must require " + to.name());
    }
    String use = used.getPackageName() + " to " + from.name();
    USED.add(use);
    boolean isExported =
        to.isAutomatic()
            || to.exports().stream()
                .filter(export -> export.source().equals(used.getPackageName()))
                .anyMatch(
                    export -> !export.isQualified() || export.targets().contains(from.name()));
    if (!isExported) {
      FAULTS.add(to.name() + " must export " + use);
    }
  }

  private static ModuleDescriptor moduleOf(Class<?> type) {
    return type.getModule().isNamed()
        ? type.getModule().getDescriptor()
        : BY_JAR.computeIfAbsent(
            jarOf(type), jar -> ModuleFinder.of(jar).findAll().iterator().next().descriptor());
  }

  /** Returns the jar of a class, or its file. Ignores the copies in the jars of the examples. */
  private static Path jarOf(Class<?> type) {
    return type.getClassLoader()
        .resources(type.getName().replace('.', '/') + ".class")
        .map(url -> Path.of(URI.create(url.toString().replaceAll("^jar:|!/.*", ""))))
        .filter(jar -> !IS_EXAMPLE.computeIfAbsent(jar, ModulesTest::containsAnExample))
        .findFirst()
        .orElseThrow();
  }

  private static boolean containsAnExample(Path jar) {
    if (!jar.toString().endsWith(".jar")) {
      return false;
    }
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .anyMatch(entry -> entry.getName().startsWith("io/github/skywalker/examples/"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Test
  void eachModuleMayUseAllTypesThatItNames() {
    LIBRARY.forEach(module -> assertFalse(module.isAutomatic(), module::name));
    assertEquals(Set.of(), FAULTS);
  }

  @Test
  void programsSeeExactlyThePromisedPackages() {
    assertEquals(
        new TreeSet<>(PromisedApi.PACKAGES),
        LIBRARY.stream()
            .flatMap(module -> module.exports().stream())
            .filter(export -> !export.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .collect(toCollection(TreeSet::new)));
  }

  @Test
  void internalPackagesAreExportedOnlyToTheirUsers() {
    assertEquals(
        Set.of("io.github.skywalker.proto to com.google.protobuf"), // It uses reflection.
        LIBRARY.stream()
            .flatMap(module -> module.exports().stream())
            .flatMap(export -> export.targets().stream().map(to -> export.source() + " to " + to))
            .filter(export -> !USED.contains(export))
            .collect(toCollection(TreeSet::new)));
  }
}
