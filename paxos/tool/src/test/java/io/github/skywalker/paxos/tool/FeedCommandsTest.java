package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.EffectsMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for feeds in this process, against a managed node with two admin ports. */
@Tag("extended")
@Tag("real-time")
class FeedCommandsTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;
  private final List<AdminServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private ManagedCluster cluster;
  private Node node;
  private String addresses;
  private int group;

  private record Run(Future<Integer> code, StringWriter out, StringWriter err) {
    Run expect(int expected, String text) throws Exception {
      assertEquals(expected, code.get(60, TimeUnit.SECONDS), this::toString);
      assertTrue((out.toString() + err).contains(text), this::toString);
      return this;
    }

    Run await(String text) {
      Await.seconds(30)
          .untilAsserted(() -> assertTrue((out.toString() + err).contains(text), this::toString));
      return this;
    }

    List<String> column(int index) {
      return out.toString().lines().map(line -> line.split("\t", -1)[index]).toList();
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    EffectsMachine.start(cluster, 1);
    node = cluster.node(0);
    group = create("shop");
    addresses = serve(FreePorts.find()) + "," + serve(FreePorts.find());
    Files.writeString(directory.resolve("token"), TOKEN);
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    servers.forEach(AdminServer::close);
    cluster.close();
  }

  private int create(String name) {
    return cluster.catalog(0).createGroup(name, EffectsMachine.TYPE, 1).join();
  }

  private String serve(int port) throws IOException {
    servers.add(AdminServer.start(node, AdminOptions.onLoopback(port).withToken(TOKEN)));
    return "127.0.0.1:" + port;
  }

  private void execute(String... commands) {
    EffectsMachine.run(node, group, commands);
  }

  private Run run(String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] words =
        Stream.concat(
                Stream.of(line.split(" ")),
                Stream.of(
                    "--admin=" + addresses, "--admin-token-file=" + directory.resolve("token")))
            .toArray(String[]::new);
    return new Run(
        threads.submit(() ->
            Main.program(null)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words)),
        out,
        err);
  }

  @Test
  void eventsAreSelectedByPositionAndPrefixAndPrintedAsHarmlessText() throws Exception {
    execute("a=1", "\0b=\033[2J\n\t\233", "a=3");
    Run all = run("watch shop --after oldest --count 3").expect(0, "");
    assertEquals(List.of("a", "\\x00b", "a"), all.column(2));
    assertEquals(List.of("1", "\\x1b[2J\\x0a\\x09\\x9b", "3"), all.column(3));

    String first = all.column(0).get(0);
    assertEquals(
        List.of("3"),
        run("watch shop --prefix a --count 1 --after " + first).expect(0, "").column(3));
    assertEquals(
        List.of(first),
        run("watch " + group + " --after oldest --count 1").expect(0, "").column(0));
    run("watch shop --after oldest --prefix \\x00 --count 1 --json").expect(0, "\"key\":\"AGI=\"");

    EffectsMachine.run(node, create(Integer.toString(group)), "a=by name");
    run("watch " + group + " --after oldest --count 1").expect(0, "by name");
  }

  @Test
  void aWatchContinuesWithoutAGapWhenAdminPortsStop() throws Exception {
    execute("k=old");
    Run watch = run("watch shop --count 3").await("Waiting for the events after 1-");
    execute("k=one");
    watch.await("\tone");

    int port = servers.get(0).address().getPort();
    servers.get(0).close();
    execute("k=two");
    watch.await("\ttwo");

    servers.get(1).close();
    execute("k=three");
    watch.await("Trying again.");
    serve(port);
    assertEquals(List.of("one", "two", "three"), watch.expect(0, "The watch continues.").column(3));
  }

  @Test
  void aWatchThatCannotContinueEndsWithTheReason() throws Exception {
    run("watch shop --after 17").expect(2, "A position has the form");
    run("watch shop --prefix a\\n").expect(2, "single backslash at character 2");
    run("watch shop --prefix " + "x".repeat(1_025)).expect(2, "at most 1024 bytes");
    run("watch shop --count 0").expect(2, "--count must be at least 1");
    run("watch shoq").expect(1, "shoq");

    execute("k=v");
    run("watch shop --after 1-0123456789abcdef").expect(1, "restored");
    EffectsMachine.overflow(node, group);
    run("watch shop --after " + FeedPosition.START).expect(1, "no longer kept");
    Run watch = run("watch shop").await("Waiting");
    cluster.catalog(0).deleteGroup("shop").join();
    watch.expect(1, "shop");

    Files.writeString(directory.resolve("token"), "wrong");
    run("watch shop").expect(1, "The token is missing or wrong.");
    servers.forEach(AdminServer::close);
    run("watch shop").expect(3, "No admin port answers");
  }

  @Test
  void consumersAndUnansweredMessagesAreShownAndAConsumerIsRemoved() throws Exception {
    run("feed shop").expect(0, "no named consumer").expect(0, "No message waits");
    String reversing = "bank" + Character.toString(0x202e);
    create(reversing);
    execute("k=1");
    GroupFeed feed = node.feeds().group("shop");
    FeedPosition first = feed.status().join().newest();
    feed.commit("index", first).join();
    execute("k=2", "k=3", "to " + reversing);

    run("feed shop").expect(0, "index     " + first + "  2    0").expect(0, "bank?   1");
    run("feed " + group + " --json").expect(0, "\"events\":3");
    run("feed shoq").expect(1, "shoq");
    run("trim-feed shop").expect(1, "will delete all events");
    run("trim-feed shop --yes").expect(0, "Deleted 0 events. The feed keeps 3 events");
    run("remove-consumer shop index").expect(1, "will forget the position");
    run("remove-consumer shop indes --yes").expect(1, "no consumer \"indes\"");
    run("remove-consumer shop index --yes").expect(0, "Its position was " + first);
    assertEquals(Map.of(), feed.status().join().consumers());

    run("trim-feed shop --yes").expect(0, "Deleted 3 events. The feed keeps 0 events, 0 bytes.");
    execute("k=4");
    assertEquals(4, feed.status().join().newest().number());
  }
}
