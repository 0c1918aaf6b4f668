package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.SkipException;

/** Runs the Reactive Streams TCK for {@link Flow} against the feed of a client. */
@Tag("extended")
@Tag("real-time")
final class FeedTckTest {

  private static final long SIGNAL_MILLIS = 10_000;
  private static final long SILENCE_MILLIS = 100;
  private static final long COLLECTION_MILLIS = 1_000;

  /** The TCK asks for more elements only in tests that do not read them all. */
  private static final int MAX_EVENTS = 100;

  @TempDir static Path directory;
  private static ManagedCluster cluster;
  private static Client client;

  private static final class Verification extends FlowPublisherVerification<FeedEvent> {
    private static int groups;

    Verification() {
      super(new TestEnvironment(SIGNAL_MILLIS, SILENCE_MILLIS), COLLECTION_MILLIS);
    }

    @Override
    public Flow.Publisher<FeedEvent> createFlowPublisher(long elements) {
      String name = "group-" + ++groups;
      cluster.catalog(0).createGroup(name, EchoMachine.TYPE, 1).join();
      for (long i = 0; i < Math.min(elements, MAX_EVENTS); i++) {
        assertEquals(Status.OK, client.group(name).propose(bytes("e" + i)).join().status());
      }
      return client.feeds().group(name).fromOldest();
    }

    @Override
    public Flow.Publisher<FeedEvent> createFailedFlowPublisher() {
      return client.feeds().group("missing");
    }

    @Override
    public long maxElementsFromPublisher() {
      return publisherUnableToSignalOnComplete();
    }
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .groupType(EchoMachine.TYPE, group -> group.machine(new EchoMachine()));
    client = Client.connect(cluster.startFirst(1).address(0));
  }

  @AfterAll
  static void close() {
    client.close();
    cluster.close();
  }

  static Stream<String> rules() {
    return Stream.of(Verification.class.getMethods())
        .map(Method::getName)
        .filter(name -> name.matches("(required|stochastic|optional)_.*"))
        .sorted();
  }

  /**
   * The TCK leaves out the rules that need a publisher which completes. Its optional test of
   * several subscribers compares events with {@code equals}, but each subscriber has its own
   * arrays.
   */
  @ParameterizedTest
  @MethodSource("rules")
  void theFeedKeepsEachRule(String rule) throws Throwable {
    Verification tck = new Verification();
    tck.setUp();
    try {
      Verification.class.getMethod(rule).invoke(tck);
    } catch (InvocationTargetException failed) {
      if (!(failed.getCause() instanceof SkipException skipped)) {
        throw failed.getCause();
      }
      assertTrue(
          rule.contains("_multicast_") || skipped.getMessage().contains("onComplete"),
          skipped::getMessage);
    }
  }
}
