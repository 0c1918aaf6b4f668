package io.github.skywalker.examples.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the programs of the manual that use tables. */
@Tag("extended")
@Tag("real-time")
final class ManualTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern JAVA = Pattern.compile("(?ms)^```java\n(.*?)^```$");

  /** The class path of a program that has not added RocksDB. */
  private static final String WITHOUT_ROCKSDB =
      Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
          .filter(entry -> !entry.contains("rocksdb"))
          .collect(Collectors.joining(File.pathSeparator));

  /** Starts a compiled program of the manual. */
  static final class Launcher {
    public static void main(String[] args) throws Exception {
      var main = Class.forName(args[0]).getMethod("main", String[].class);
      main.setAccessible(true);
      main.invoke(null, (Object) new String[0]);
    }
  }

  @TempDir Path directory;

  private final String address = "127.0.0.1:" + FreePorts.find();

  private static List<String> blocksOf(String page) throws IOException {
    return JAVA.matcher(Files.readString(ROOT.resolve(page)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private void compile(String classPath, Map<String, String> sources) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", directory.toString()));
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = directory.resolve(source.getKey() + ".java");
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    assertEquals(0, status, errors.toString(StandardCharsets.UTF_8));
  }

  private String run(String classPath, String main) throws Exception {
    return Jvm.of(Launcher.class, main)
        .classPath(directory + File.pathSeparator + classPath)
        .run(Files.createTempFile(directory, main, ".log"));
  }

  @Test
  void theMachineOfTheReadmeRunsInItsFirstProgramWithoutRocksDb() throws Exception {
    List<String> blocks = blocksOf("README.md");
    int call = blocks.get(0).indexOf("long apples =");
    String machine =
        "import io.github.skywalker.api.records.*; import io.github.skywalker.machine.tables.*;"
            + blocks.get(0).substring(0, call);
    String program =
        blocks
            .get(1)
            .replace("127.0.0.1:7101", address)
            .replace("Counting::new", "Stock::new")
            .replace("visits", "shop")
            .replaceFirst(
                "(?s)byte\\[] value.*outputBytes\\(\\)\\)\\);",
                blocks.get(0).substring(call) + "System.out.println(apples);");
    compile(WITHOUT_ROCKSDB, Map.of("Counting", program, "Stock", machine));

    assertEquals("5\n", run(WITHOUT_ROCKSDB, "Counting"));
    assertEquals("10\n", run(WITHOUT_ROCKSDB, "Counting"));
  }

  /** {@code .ci/first-program} also types the commands of these pages. */
  @Test
  void theFirstServiceCompiles() throws IOException {
    List<String> start = blocksOf("api/docs/getting-started.md");
    List<String> service = blocksOf("api/docs/first-service.md");

    compile(
        WITHOUT_ROCKSDB,
        Map.of(
            "Stock",
            start.get(0),
            "ThreeNodes",
            start.get(1),
            "Server",
            service.get(0),
            "Shop",
            service.get(1)));
  }

  @Test
  void theStockRunsOnDiskAndOnShardsAndTakesItsNextVersion() throws Exception {
    List<String> tables = blocksOf("api/docs/tables.md");
    List<String> shards = blocksOf("api/docs/shards.md");
    String first = tables.get(0).replaceFirst("static final Service .*", shards.get(0));
    String second =
        first.replaceFirst("record Reserve.*", blocksOf("api/docs/migrations.md").get(0));
    String program =
        """
        package example;

        import io.github.skywalker.api.*;
        import io.github.skywalker.machine.rocksdb.*;
        import io.github.skywalker.machine.tables.*;

        class Market {
          public static void main(String[] args) throws Exception {
            var data = java.nio.file.Path.of("data");
            %s
            var managed = ManagedOptions.builder().address("%s").join("%2$s").groupType("stock", onDisk);
            try (engine; Node client = io.github.skywalker.paxos.PaxosNode.start(data, managed.build())) {
              client.ready().join();
              client.shards("shop").create("stock", 2, 1).join();
              %s
              shop.call(new Stock.Add("apples", 5)).join();
              %s
              var pay = new Stock.Pay(new Stock.Order("apples", "Ann"));
              IO.println(shop.query(new Stock.Available("apples")).join() + " " + shop.call(pay).join() + " " + shop.call(pay).join());
            }
          }
        }
        """
            .formatted(tables.get(3), address, shards.get(1), tables.get(1));

    compile(Jvm.CLASS_PATH, Map.of("Stock", first, "Market", program));
    assertEquals("3 true false\n", run(Jvm.CLASS_PATH, "example.Market"));

    String ofBob = program.replace("Ann", "Bob").replace("), 2)).join()", "), 2, 10)).join()");
    compile(Jvm.CLASS_PATH, Map.of("Stock", second, "Market", ofBob));
    assertEquals("6 true false\n", run(Jvm.CLASS_PATH, "example.Market"));
  }

  @Test
  void theTransferOfThePageOnKeysHasItsRefundWithinTwentyLines() throws Exception {
    List<String> blocks = blocksOf("api/docs/keys.md");
    String program =
        """
        package example;

        import io.github.skywalker.api.*;
        import io.github.skywalker.api.records.*;

        class Teller {
          public static void main(String[] args) throws Exception {
            var managed = ManagedOptions.builder().address("%s").join("%1$s").groupType("bank", group -> group.machine(Bank::new));
            try (Node client = io.github.skywalker.paxos.PaxosNode.start(java.nio.file.Path.of("data"), managed.build())) {
              client.ready().join();
              client.shards("bank").create("bank", 2, 1).join();
              Bank.SERVICE.on(client.shards("bank")).call(new Bank.Open("Ann", 50)).join();
              %s
              while (bank.query(new Bank.Balance("Ann")).join() != 50) Thread.sleep(10); // Bob has no account.
              bank.call(new Bank.Open("Bob", 0)).join();
              bank.call(new Bank.Transfer("Ann", "Bob", 30)).join();
              while (bank.query(new Bank.Balance("Bob")).join() != 30) Thread.sleep(10);
              bank.call(new Bank.Transfer("Ann", "Bob", 30)).exceptionally(failed -> {
                System.out.println(((io.github.skywalker.api.typed.RefusedException) failed.getCause()).reason(Bank.TooLow.class));
                return null;
              }).join();
            }
          }
        }
        """
            .formatted(address, blocks.get(1));
    compile(WITHOUT_ROCKSDB, Map.of("Bank", blocks.get(0), "Teller", program));

    assertEquals("Optional[TooLow[balance=20]]\n", run(WITHOUT_ROCKSDB, "example.Teller"));
    String bank = blocks.get(0);
    int functions = bank.indexOf("  void transfer(");
    long declarations =
        bank.substring(0, functions)
            .lines()
            .filter(line ->
                line.matches(
                    ".*(record (Transfer|Credit)|Messages<|onVoidCommand\\((Transfer|Credit)).*"))
            .count();
    long lines =
        declarations
            + bank.substring(functions).lines().filter(line -> line.startsWith("  ")).count();
    assertTrue(lines <= 20, lines + " lines");
  }

  /** The other classes are the requests, the logic, and a program that uses the queue. */
  @Test
  void theServerIsAllThePlumbingOfTheQueue() throws IOException {
    Path sources = Path.of("src/main/java", Jobs.class.getPackageName().split("\\."));
    String server = Files.readString(sources.resolve("Server.java"));

    assertTrue(server.substring(server.indexOf("/**")).lines().count() <= 25, server);
    for (String other : List.of("Request", "Jobs", "Demo")) {
      String source = Files.readString(sources.resolve(other + ".java"));
      assertFalse(
          Pattern.compile("byte\\[]|Codec|Checkpoint|Digest|RequestId|catch")
              .matcher(source)
              .find(),
          other);
    }
  }
}
