package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the expiry of keys in a group whose time is a year ahead of the clock. */
@Timeout(60)
@Tag("real-time")
class TimeAheadTest {

  private static final long YEAR = 365 * 86_400_000L;

  @TempDir Path directory;

  @Test
  void keysExpireByTheNewTimeAfterAReset() throws IOException {
    try (Replica replica = new Replica(directory, Replica.LARGE_CACHE)) {
      replica.time += YEAR;
      replica.run("set other v");
      replica.time -= YEAR;
      replica.run("set k v pxat " + (replica.time + 500));
      assertEquals("500", replica.run("pttl k"));
      replica.time += 501;
      assertEquals("0", replica.run("exists k"));
    }
  }

  @Test
  void keysExpireWithoutWritesOfClients() throws Exception {
    try (Replica replica = new Replica(directory.resolve("0"), Replica.LARGE_CACHE)) {
      replica.time = System.currentTimeMillis() + YEAR;
      replica.run("set k v px 500");
      replica.time += 501;
      Store store =
          Store.start(
              masterOf(replica), new DatabaseDirectory(directory, 1), List.of(replica.database));
      try {
        while (replica.database.keyCount() > 0) {
          Thread.sleep(10);
        }
      } finally {
        store.close();
      }
    }
  }

  /** Returns a node that executes each proposal at once, at the time of a replica. */
  private static Node masterOf(Replica replica) {
    LocalReplica leading = Reflection.newProxy(LocalReplica.class, (proxy, isMaster, none) -> true);
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "control" ->
                      Reflection.newProxy(
                          ClusterControl.class,
                          (control, call, group) ->
                              call.getName().equals("nodes") ? new TreeSet<>() : leading);
                  case "propose" -> {
                    Object output = replica.execute((byte[]) arguments[1]);
                    ((ProposeCallback) arguments[2])
                        .done(
                            new ProposeResult(
                                Status.OK, 1, output, Optional.empty(), "", true, false));
                    yield null;
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
