package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.github.skywalker.api.Address;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.RefusalKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests the level at which both ends log a refused handshake. */
@Tag("real-time")
class RefusalLogTest {

  private static final String REASON = "the test of log levels refuses it";

  private final Logger logger = (Logger) LoggerFactory.getLogger(Reporter.class);
  private final Level configured = logger.getLevel();
  private final List<String> levels = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> recorder =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getFormattedMessage().contains(REASON)) {
            levels.add(event.getLevel().toString());
          }
        }
      };

  @BeforeEach
  void startRecording() {
    recorder.start();
    logger.addAppender(recorder);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopRecording() {
    logger.setLevel(configured);
    logger.detachAppender(recorder);
  }

  @ParameterizedTest
  @CsvSource({
    "NEWER_FORMAT_WANTED, INFO",
    "EARLIER_START_WANTED, INFO",
    "OTHER_DIRECTORY, WARN",
    "OTHER_REASON, WARN"
  })
  void onlyRefusalsThatNeedAnOperatorAreWarnings(RefusalKind kind, String level) {
    Admission refusing = hello -> CompletableFuture.completedFuture(Verdict.refused(kind, REASON));
    try (TestNode strict = new TestNode.Setup(1).admission(refusing).start();
        TestNode caller = TestNode.start(2);
        TestNode called = TestNode.start(3)) {
      caller.network.know(strict.self);
      Await.until("both ends have logged the refusal", () -> levels.size() >= 2);
      strict.network.know(called.self);
      strict.awaitRefused("node 3: " + REASON);
      assertEquals(List.of(level), levels.stream().distinct().toList());
    }
  }

  @Test
  void aVisitThatComesBeforeTheNoteOfItsHostIsNoRefusal() {
    try (TestNode starting = TestNode.start(1);
        TestNode visitor = TestNode.start(2)) {
      String reason = failureOfVisit(visitor, starting, NodeCard.getDefaultInstance());
      assertTrue(reason.endsWith("it is starting"), reason);
      assertEquals(Map.of(), starting.refused);
    }
  }

  @Test
  void aVisitOfAManagedNodeToAStaticOneNamesTheMissingOption() {
    try (TestNode unmanaged = TestNode.start(1);
        TestNode visitor = TestNode.start(2)) {
      NodeCard card = NodeCard.newBuilder().setClusterId("managed").build();
      String reason = failureOfVisit(visitor, unmanaged, card);
      assertTrue(reason.contains("NodeOptions.managed"), reason);
      unmanaged.awaitRefused("NodeOptions.managed");
    }
  }

  private static String failureOfVisit(TestNode visitor, TestNode host, NodeCard card) {
    CompletableFuture<NodeCard> answer = visitor.network.visit(Address.of(host.self), card);
    return assertThrows(ExecutionException.class, answer::get).getCause().getMessage();
  }
}
