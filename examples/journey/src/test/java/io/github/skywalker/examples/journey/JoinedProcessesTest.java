package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.TlsFlags;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows growing.md with processes that share one certificate. */
@Tag("long")
@Tag("real-time")
class JoinedProcessesTest {

  private static final String ZONES = "abcacxy";

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final List<Integer> ports = new ArrayList<>();
  private final Map<Integer, ProgramRun> servers = new HashMap<>();
  private String tls;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private String address(int server) {
    return "127.0.0.1:" + ports.get(server);
  }

  private String clientAddress(int server) {
    return "127.0.0.1:" + (ports.get(server) + Addresses.CLIENT_PORT_OFFSET);
  }

  private void launch(int server, String line) throws Exception {
    ProgramRun run = ProgramRun.start(directory, line + tls);
    closer.register(run::close);
    servers.put(server, run);
    run.awaitOutput("listens for clients");
  }

  private void start(int server) throws Exception {
    launch(
        server,
        String.format(
            Locale.ROOT,
            "server --join %s,%s,%s --address %s --zone %s --data d%d --replace-after 3%s",
            address(0),
            address(1),
            address(2),
            address(server),
            ZONES.charAt(server),
            server,
            server < 3 ? "" : " --join-only"));
  }

  /** Runs a command that must succeed, and returns its output. */
  private String run(String line) throws Exception {
    try (ProgramRun run = ProgramRun.start(directory, line)) {
      run.assertExit(0, "");
      return run.output();
    }
  }

  private String shell(int server, String command) throws Exception {
    return run("shell --servers " + clientAddress(server) + tls + " " + command);
  }

  private void awaitReplicasOn(int... members) throws Exception {
    Await.slowly(120, "the replicas on " + Arrays.toString(members))
        .until(
            () -> shell(1, "placement").lines().filter(line -> line.contains(" 3 of 3 ")).toList(),
            rows ->
                rows.size() == 3
                    && rows.stream()
                        .allMatch(row ->
                            Arrays.stream(members)
                                .allMatch(server ->
                                    row.contains(address(server) + " (" + ZONES.charAt(server)))));
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), text);
    return found.group(1);
  }

  @Test
  void serversAreDrainedReplacedAndRestored() throws Exception {
    TlsOptions files =
        new TestAuthority("ours")
            .issue(directory.resolve("tls"), List.of("skywalker://journey-managed/node"));
    tls = " " + String.join(" ", TlsFlags.words(files));
    while (ports.size() < ZONES.length()) {
      ports.add(FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET));
    }
    for (int server = 0; server < 4; server++) {
      start(server);
    }
    shell(3, "mset a first b second");
    run("reshard --groups 2 --servers " + clientAddress(3) + tls);

    shell(1, "drain " + find("(\\d+) +" + address(0) + " ", shell(1, "zones")));
    servers.get(0).process().destroy();
    awaitReplicasOn(1, 2, 3);

    servers.get(2).process().destroyForcibly().waitFor();
    start(4);
    awaitReplicasOn(1, 3, 4);

    run("backup --to monday --servers " + clientAddress(4) + tls);
    String restore =
        "restore-managed --from monday --nodes " + address(5) + "=x," + address(6) + "=y";
    String first = run(restore + " --data d5 --address " + address(5));
    String second =
        run(restore + " --data d6 --address " + address(6) + find("( --cluster-id \\w+)", first));
    launch(5, find(" (server --join .*)", first));
    launch(6, find(" (server --join .*)", second));
    assertTrue(shell(5, "get a").contains("first"));
    assertTrue(shell(6, "get b").contains("second"));
  }
}
