package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.records.Service;
import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a module that has only the clause {@code opens} of the manual. */
final class ModulePathTest {
  private static final String DESCRIPTOR =
      """
      module program {
        requires io.github.skywalker.api.records;
        requires io.github.skywalker.machine.tables;
        exports program;
        opens program to io.github.skywalker.api.records;
      }
      """;

  private static final String PROGRAM =
      """
      package program;

      import io.github.skywalker.api.Execution;
      import io.github.skywalker.api.records.*;
      import io.github.skywalker.machine.tables.*;
      import java.nio.ByteBuffer;
      import java.time.Instant;

      public class Main extends TableMachine implements java.util.concurrent.Callable<String> {
        private enum Color { RED }
        private record Name(String text) {}
        private record Key(Name name, Color color) {}
        private record Put(Key key) implements Command<String> {}

        final Table<Key, Name> rows = table("rows", Key.class, Name.class);

        public Main() {
          super(Service.of(Put.class));
          onCommand(Put.class, put -> {
            rows.put(put.key(), put.key().name());
            return rows.all().first().get().key().toString();
          });
        }

        public String call() throws Exception {
          Put put = new Put(new Key(new Name("a"), Color.RED));
          ByteBuffer bytes = ByteBuffer.wrap(service().codecs().command(put));
          return service().resultOf(put, execute(Execution.of(1, 1, 1, bytes, Instant.EPOCH)));
        }
      }
      """;

  @TempDir Path directory;

  private static void run(String tool, String... words) {
    assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, words));
  }

  /** Makes an automatic module of the classes of an artifact, which has no jar before "package". */
  private Path moduleOf(Class<?> type) throws Exception {
    Path classes = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (!Files.isDirectory(classes)) {
      classes = unpacked(classes, type);
    }
    Path jar = directory.resolve(type.getPackageName() + ".jar");
    run("jar", "-c0f", jar.toString(), "-C", classes.toString(), "io");
    return jar;
  }

  private Path unpacked(Path jar, Class<?> type) {
    Path classes = directory.resolve(type.getSimpleName());
    run("jar", "-xf", jar.toString(), "-C", classes.toString());
    return classes;
  }

  @Test
  void theKeysOfTablesNeedNoFurtherOpens() throws Exception {
    Path records = moduleOf(Service.class);
    Path tables = moduleOf(Table.class);
    Path classes = directory.resolve("classes");
    run(
        "javac",
        "-proc:none",
        "--add-reads=program=ALL-UNNAMED",
        "--class-path=" + System.getProperty("java.class.path"),
        "--module-path=" + records + File.pathSeparator + tables,
        "-d",
        classes.toString(),
        Files.writeString(directory.resolve("module-info.java"), DESCRIPTOR).toString(),
        Files.writeString(directory.resolve("Main.java"), PROGRAM).toString());
    ClassLoader others = getClass().getClassLoader();
    ModuleLayer.Controller layer =
        ModuleLayer.defineModulesWithOneLoader(
            ModuleLayer.boot()
                .configuration()
                .resolve(
                    ModuleFinder.of(records, tables, classes),
                    ModuleFinder.of(),
                    Set.of("program")),
            List.of(ModuleLayer.boot()),
            others);
    Module program = layer.layer().findModule("program").orElseThrow();
    layer.addReads(program, others.getUnnamedModule());

    Callable<?> main =
        Class.forName(program, "program.Main")
            .asSubclass(Callable.class)
            .getConstructor()
            .newInstance();

    assertEquals("Key[name=Name[text=a], color=RED]", main.call());
  }
}
