package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.CoordinationOptions;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Tag("real-time")
class LeadersCommandTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private int port;

  private String run(int code, String line, String expected) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String[] words = (line + " --admin=127.0.0.1:" + port).split(" ");
    assertEquals(code, Main.program(null).setOut(out).setErr(out).execute(words), text::toString);
    String printed = text.toString().replaceAll(" +", " ");
    assertTrue(printed.contains(expected), printed);
    return printed;
  }

  @Test
  void theCommandShowsLeadersAndWithTheTokenAlsoHolders(@TempDir Path directory) throws Exception {
    String token = " --admin-token-file=" + Files.writeString(directory.resolve("token"), TOKEN);
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType(Coordination.TYPE, Coordination.groupType(Duration.ZERO));
      cluster.startFirst(3);
      try (AdminServer server =
          AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        port = server.address().getPort();
        run(0, "leaders", "The cluster has no group of the type");
        cluster.node(0).group("jobs").create(Coordination.TYPE, 3).join();
        GroupHandle group = cluster.node(1).group("jobs");
        try (Coordination worker =
            Coordination.open(group, "worker-1", CoordinationOptions.DEFAULT.withLease(MINUTE))) {
          Hold lock = worker.lock("invoice-17", MINUTE);
          run(0, "leaders jobs", "Nobody leads.");
          CompletableFuture<Hold> term = new CompletableFuture<>();
          worker.campaign("reports", term::complete);
          worker.campaign("reports");
          long fence = term.get().token();
          worker.map().put("after both claims", "").join();

          String leaders = run(0, "leaders", "jobs election reports worker-1 " + fence + " 1");
          assertFalse(leaders.contains("invoice"), leaders);
          run(0, "leaders --locks" + token, "jobs lock invoice-17 worker-1 " + lock.token() + " 0");
          run(0, "leaders --json", "\"token\":\"" + fence + "\"");
          run(1, "leaders --locks", "--admin-token-file");
          run(1, "leaders other", "No group of the type skywalker-coordination is named other.");
        }
        cluster.stop(1);
        cluster.stop(2);
        assertFalse(run(1, "leaders", "The group jobs does not answer").contains("Nobody"));
      }
    }
  }
}
