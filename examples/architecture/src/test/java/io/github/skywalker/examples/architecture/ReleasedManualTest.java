package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.tool.Main;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles all Java blocks of the {@link ReleasedManual} with this build, and runs the programs
 * among them. Only their ports are replaced. The relay to Kafka is only compiled.
 */
@Tag("real-time")
class ReleasedManualTest {

  private static final Pattern ADDRESS = Pattern.compile("(?<=127\\.0\\.0\\.1:)7\\d{3}");

  /** The free port that stands for each port of the manual. */
  private static final Map<String, String> PORTS = new HashMap<>();

  @TempDir static Path classes;

  @TempDir Path directory;

  private final List<Process> servers = new ArrayList<>();

  /** Calls a method of a class that need not be public. Arguments: class, method, its arguments. */
  static final class Launcher {
    public static void main(String[] words) throws Exception {
      Class<?> type = Class.forName(words[0]);
      Method method =
          Stream.of(type.getDeclaredMethods())
              .filter(each -> each.getName().equals(words[1]))
              .findAny()
              .orElseThrow();
      method.setAccessible(true);
      switch (words[1]) {
        case "main" ->
            method.invoke(null, (Object) Stream.of(words).skip(2).toArray(String[]::new));
        case "run" -> System.out.println(method.invoke(null, Path.of(words[2]), words[3]));
        default -> {
          Constructor<?> constructor = type.getDeclaredConstructor();
          constructor.setAccessible(true);
          method.invoke(constructor.newInstance());
          System.out.println("passed");
        }
      }
    }
  }

  @BeforeAll
  static void compile() throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-cp",
                Jvm.CLASS_PATH,
                "-d",
                classes.toString()));
    for (Map.Entry<String, String> source : ReleasedManual.sources().entrySet()) {
      String code =
          ADDRESS
              .matcher(source.getValue())
              .replaceAll(found -> port(found.group()))
              .replace("port + 2000", "Integer.parseInt(args[2])");
      arguments.add(Files.writeString(classes.resolve(source.getKey() + ".java"), code).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    assertEquals(0, status, errors.toString(UTF_8));
  }

  private static String port(String ofManual) {
    return PORTS.computeIfAbsent(ofManual, any -> Integer.toString(FreePorts.find()));
  }

  @AfterEach
  void stopServers() throws InterruptedException {
    for (Process server : servers) {
      server.destroyForcibly().waitFor();
    }
  }

  private Jvm program(String type, String method, Object... arguments) {
    return Jvm.of(Launcher.class, "example." + type, method)
        .arguments(List.of(arguments))
        .options("-Djava.io.tmpdir=" + directory)
        .classPath(classes + File.pathSeparator + Jvm.CLASS_PATH);
  }

  private void assertPrints(Jvm program, String... lines) throws Exception {
    String output = program.run(Files.createTempFile(directory, "output", ".log"));
    assertTrue(output.lines().toList().containsAll(List.of(lines)), output);
  }

  @Test
  void theProgramOfTheReadmeCountsOn() throws Exception {
    assertPrints(program("Counting", "main"), "OK", "The count is 2");
    assertPrints(program("Counting", "main"), "OK", "The count is 4");
  }

  @Test
  @Tag("extended")
  void threeNodesCount() throws Exception {
    assertPrints(
        program("ThreeNodes", "main"),
        "OK, the count is 1",
        "OK, the count is 2",
        "OK, the count is 3");
  }

  @Test
  @Tag("extended")
  void theBankKeepsItsBalancesOnDisk() throws Exception {
    String address = "127.0.0.1:" + FreePorts.find();
    assertPrints(program("Payday", "run", "data", address), "100");
    assertPrints(program("Payday", "run", "data", address), "200");
  }

  @Test
  @Tag("extended")
  void theSimulatorFindsTheWrongMachine() throws Exception {
    assertPrints(program("AccountsTest", "theWrongMachineIsCaught"), "passed");
  }

  @Test
  @Tag("extended")
  void aWorkerLeads() throws Exception {
    Path log = directory.resolve("workers.log");
    for (String port : List.of("7001", "7002", "7003")) {
      servers.add(program("Worker", "main", port(port)).start(log));
    }
    Await.seconds(120).until(() -> Files.readString(log).contains("I lead, with the token"));
  }

  @Test
  @Tag("extended")
  void theFirstServiceKeepsItsStock() throws Exception {
    Files.writeString(directory.resolve("admin-token"), "0123456789abcdef0123456789abcdef\n");
    for (String port : List.of("7201", "7202", "7203")) {
      servers.add(
          program("Server", "main", port(port), "zone-" + port, port("admin of " + port))
              .start(directory.resolve(port + ".log")));
    }
    Await.seconds(120).until(() -> tool("create-group", "shop", "stock", "3") == 0);

    assertPrints(program("Shop", "main", "apples", "5"), "5");
    assertPrints(program("Shop", "main", "apples", "-9"), "failed: only 5 are in stock");
    assertPrints(program("Shop", "main", "apples"), "5");
  }

  /** Runs the command {@code skywalker}, and returns its exit code. */
  private int tool(Object... words) throws Exception {
    ProcessBuilder tool = Jvm.of(Main.class, words).builder();
    tool.environment().put("SKYWALKER_ADMIN", "127.0.0.1:" + port("admin of 7201"));
    tool.environment()
        .put("SKYWALKER_ADMIN_TOKEN_FILE", directory.resolve("admin-token").toString());
    return tool.redirectErrorStream(true)
        .redirectOutput(directory.resolve("tool.log").toFile())
        .start()
        .waitFor();
  }
}
