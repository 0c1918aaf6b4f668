package io.github.skywalker.paxos.group.digest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.storage.StepLoop;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log lines and messages of a comparison. One loop carries out all its tasks. */
final class DifferenceReportTest {

  private static final Set<Integer> MEMBERS = Set.of(1, 2, 3);

  private final Logger logger = (Logger) LoggerFactory.getLogger(StateComparison.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final StepLoop loop = new StepLoop();
  private final List<Envelope> sent = new ArrayList<>();
  private final List<Integer> outvoted = new ArrayList<>();
  private int closed;

  private final Network network =
      new Network() {
        @Override
        public void send(int node, Lane lane, Envelope message) {
          sent.add(message);
        }

        @Override
        public void know(Member peer) {}

        @Override
        public void forget(int node) {}

        @Override
        public void close() {}
      };

  private final BackgroundWork work = new BackgroundWork(loop);
  private final StateComparison comparison =
      new StateComparison(
          1,
          network,
          new DigestWork(group -> loop, loop, work, () -> {}),
          loop,
          loop,
          1_000,
          NodeObserver.NONE,
          Labels.NONE,
          peer -> true);

  @BeforeEach
  void captureLog() {
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(lines);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  private interface Computation {
    byte[] run() throws IOException;
  }

  private void compare(int group, long instance, Computation computation) {
    StateDigest state =
        new StateDigest() {
          @Override
          public byte[] compute() throws IOException {
            return computation.run();
          }

          @Override
          public byte[] compute(Runnable pause) throws IOException {
            pause.run();
            return compute();
          }

          @Override
          public void close() {
            closed++;
          }
        };
    StateComparison.Source source =
        new StateComparison.Source(
            List.of(getClass()),
            false,
            0,
            0,
            MEMBERS,
            Set.of(1, 2, 3),
            false,
            new StateComparison.Listener() {
              @Override
              public void differ(Evidence found, long delayNanos) {
                if (found.outvotes(1)) {
                  outvoted.add(group);
                }
              }

              @Override
              public void compared(long instance, long generation, int node, int boot) {}
            },
            (machine, digest) -> {},
            () -> {});
    assertDoesNotThrow(() ->
        comparison.compare(group, instance, () -> new TreeMap<>(Map.of(1001, state)), source));
    loop.runAll();
  }

  private List<String> logged() {
    return lines.list.stream().map(line -> line.getLevel() + " " + line).toList();
  }

  @Test
  void oneLineReportsTheSameDifferenceInManyGroups() {
    for (int group = 0; group < 1_000; group++) {
      compare(group, 10, () -> "the digest of nodes 2 and 3".getBytes(UTF_8));
    }
    assertEquals(2_000, sent.size(), "one message to each other node");
    List<Envelope> own = List.copyOf(sent);
    own.forEach(each -> comparison.received(each.getGroup(), 2, each.getStateDigests(), MEMBERS));
    loop.advance(1_000);
    assertEquals(List.of(), logged(), "the states are equal");

    for (int group = 0; group < 1_000; group++) {
      compare(group, 20, () -> "another state".getBytes(UTF_8));
    }
    for (Envelope each : own) {
      var later = each.getStateDigests().toBuilder().setInstance(20).build();
      comparison.received(each.getGroup(), 2, later, MEMBERS);
      comparison.received(each.getGroup(), 3, later, MEMBERS);
    }
    loop.advance(1_000);

    assertEquals(1, logged().size(), () -> "" + logged());
    String line = logged().get(0);
    assertTrue(line.startsWith("ERROR"), line);
    assertTrue(line.contains("group 0 after instance 20, group 1 after instance 20"), line);
    assertTrue(line.contains("and 990 more groups"), line);
    assertTrue(line.contains("nodes [1] differ from them"), line);
    assertEquals(1_000, Set.copyOf(outvoted).size());
  }

  @Test
  void aDigestThatFailsIsLoggedAndItsStateIsClosed() {
    compare(
        0,
        10,
        () -> {
          throw new IOException("told to fail");
        });
    assertEquals(List.of(), sent);
    assertEquals(1, closed);
    assertEquals(1, logged().size(), () -> "" + logged());
    assertTrue(logged().get(0).startsWith("WARN"), () -> "" + logged());
    assertTrue(comparison.takes(0, 2), "the next comparison takes place");
  }

  @Test
  void aCloseEndsADigestAtItsNextPauseWithoutAWarning() {
    work.end();

    compare(0, 10, () -> fail("the digest has continued"));

    assertEquals(1, closed);
    assertEquals(List.of(), logged());
  }
}
