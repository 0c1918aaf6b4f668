package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.scenarios.ClockJumpsRun;
import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A class loader for a {@link Mutant}. It compiles the changed source files, and loads the changed
 * modules and all modules above them itself, so that these use the changed classes.
 */
final class MutantLoader extends URLClassLoader {

  private static final String PROJECT_PACKAGE = "io.github.skywalker.";
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

  /** The lower modules. Each uses only those before it. */
  private static final List<String> LAYERS =
      List.of("api", "util", "proto", "storage", "network", "machine");

  /**
   * The packages of the modules below all changed ones. Their classes are compiled by the JVM
   * already.
   */
  private final List<String> shared;

  private MutantLoader(URL[] urls, Set<Path> changed) {
    super(urls, MutantLoader.class.getClassLoader());
    shared =
        LAYERS.stream()
            .takeWhile(module -> changed.stream().noneMatch(file -> belongsTo(file, module)))
            .map(module -> PROJECT_PACKAGE + module + ".")
            .toList();
  }

  /** Whether a source file is in the package of a module, or below it. */
  private static boolean belongsTo(Path file, String module) {
    String folder = "src/main/java/" + PROJECT_PACKAGE.replace('.', '/') + module + "/";
    return file.toUri().getPath().contains(folder);
  }

  /** Compiles a mutant into a directory, and returns a loader for it. */
  static MutantLoader of(Mutant mutant, Path directory) throws IOException {
    Map<Path, String> sources = sources(mutant);
    compile(sources, directory);
    List<URL> urls = new ArrayList<>();
    urls.add(url(directory));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(url(Path.of(entry)));
    }
    return new MutantLoader(urls.toArray(new URL[0]), sources.keySet());
  }

  /**
   * Returns the changed source files of a mutant.
   *
   * @throws IllegalStateException if the present sources lack a text that the mutant changes
   */
  static Map<Path, String> sources(Mutant mutant) throws IOException {
    Map<Path, String> sources = new TreeMap<>();
    for (Mutant.Edit edit : mutant.edits()) {
      Path source = Sources.named(edit.file());
      String text = sources.containsKey(source) ? sources.get(source) : Files.readString(source);
      sources.put(source, edited(mutant, edit, text));
    }
    return sources;
  }

  private static String edited(Mutant mutant, Mutant.Edit edit, String text) {
    Matcher found = pattern(edit.text()).matcher(text);
    if (found.find()) {
      String changed = text.substring(0, found.start()) + edit.replacement();
      changed += text.substring(found.end());
      if (!found.find()) {
        return changed;
      }
    }
    throw new IllegalStateException(
        "\""
            + mutant
            + "\": this text must occur exactly once in "
            + edit.file()
            + ": "
            + edit.text());
  }

  /** Makes a pattern that finds a piece of source text, however it is broken into lines. */
  private static Pattern pattern(String text) {
    StringBuilder pattern = new StringBuilder();
    boolean afterWord = false;
    Matcher tokens = TOKEN.matcher(text);
    while (tokens.find()) {
      boolean word = Character.isJavaIdentifierPart(tokens.group().charAt(0));
      pattern.append(afterWord && word ? "\\s+" : pattern.isEmpty() ? "" : "\\s*");
      pattern.append(Pattern.quote(tokens.group()));
      afterWord = word;
    }
    return Pattern.compile(pattern.toString());
  }

  private static URL url(Path path) throws MalformedURLException {
    return path.toUri().toURL();
  }

  private static void compile(Map<Path, String> sources, Path directory) throws IOException {
    Files.createDirectories(directory);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<JavaFileObject> files = new ArrayList<>();
    sources.forEach((source, text) -> files.add(file(source, text)));
    StringWriter errors = new StringWriter();
    List<String> options =
        List.of(
            "-proc:none",
            "-nowarn",
            "-d",
            directory.toString(),
            "-cp",
            System.getProperty("java.class.path"));
    if (!compiler.getTask(errors, null, null, options, null, files).call()) {
      throw new IllegalStateException("A mutant does not compile: " + errors);
    }
  }

  private static JavaFileObject file(Path source, String text) {
    URI name = URI.create("string:///" + source.getFileName());
    return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PROJECT_PACKAGE) || shared.stream().anyMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }

  /** Calls {@link Scenarios#shrunk} in the classes of the mutant. */
  List<?> shrunk(Seed seed) throws ReflectiveOperationException {
    return (List<?>)
        loadClass(Scenarios.class.getName(), true)
            .getMethod("shrunk", String.class)
            .invoke(null, seed.toString());
  }

  /** Calls {@link Scenarios#failureOf} in the classes of the mutant. */
  String failureOf(Seed seed) throws ReflectiveOperationException {
    return (String)
        loadClass(Scenarios.class.getName(), true)
            .getMethod("failureOf", String.class)
            .invoke(null, seed.toString());
  }

  /** Calls {@link ClockJumpsRun#failureOf} in the classes of the mutant. */
  String failureOfClockJumps(long number) throws ReflectiveOperationException {
    return (String)
        loadClass(ClockJumpsRun.class.getName(), true)
            .getMethod("failureOf", long.class)
            .invoke(null, number);
  }
}
