package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.EffectsMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for the events of a real group. */
@Tag("extended")
@Tag("real-time")
final class EventRouteTest {
  private static CompletableFuture<Response> ask(EventRoute route, String prefix) {
    return route.next(
        new Parameters(new QueryStringDecoder("/?group=g&after=oldest&prefix=" + prefix)));
  }

  @Test
  void idleWatchersAreLimitedAndMovePastOtherPrefixes(@TempDir Path directory) throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      EffectsMachine.start(cluster, 1);
      int group = cluster.catalog(0).createGroup("g", EffectsMachine.TYPE, 1).join();
      EffectsMachine.run(cluster.node(0), group, "a=1");
      EventRoute route = new EventRoute(cluster.node(0));

      List<CompletableFuture<Response>> waiting =
          Stream.generate(() -> ask(route, "ff")).limit(EventRoute.MAX_WAITING).toList();
      assertEquals(503, ask(route, "").join().status().code());
      for (CompletableFuture<Response> each : waiting) {
        String answer = new String(each.get(30, TimeUnit.SECONDS).content(), UTF_8);
        assertTrue(
            answer.contains("\"events\":[]") && answer.contains("\"position\":\"1-"), answer);
      }
      assertEquals(200, ask(route, "").join().status().code());
    }
  }
}
