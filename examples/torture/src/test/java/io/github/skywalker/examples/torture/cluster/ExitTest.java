package io.github.skywalker.examples.torture.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.torture.service.ServerJar;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges the exits of journey and saber. */
class ExitTest {

  private static final String MESSAGE = "The file is damaged.";

  private static Exit.Verdict afterDamage(int code, String... output) {
    return Exit.of(code, List.of(output)).judge(true, ServerJar::isRefusal);
  }

  @ParameterizedTest
  @CsvSource({
    // code, request, without a fault, after a fault of the disk or the files
    "0,   STOP,    REQUESTED,  REQUESTED",
    "137, KILL,    REQUESTED,  REQUESTED",
    "0,   NOTHING, UNEXPECTED, UNEXPECTED",
    "1,   NOTHING, UNEXPECTED, REFUSAL",
    "2,   NOTHING, UNEXPECTED, UNEXPECTED",
    "3,   NOTHING, UNEXPECTED, UNEXPECTED",
    "3,   KILL,    UNEXPECTED, UNEXPECTED",
    "4,   NOTHING, UNEXPECTED, REFUSAL",
    "4,   STOP,    UNEXPECTED, REFUSAL",
    "4,   KILL,    UNEXPECTED, REFUSAL",
    "134, STOP,    UNEXPECTED, UNEXPECTED",
    "135, NOTHING, UNEXPECTED, UNEXPECTED",
    "137, NOTHING, UNEXPECTED, UNEXPECTED",
    "137, STOP,    UNEXPECTED, UNEXPECTED"
  })
  void aStorageFaultExcusesOnlyAFailedStartAndAHalt(
      int code, Exit.Request request, Exit.Verdict withoutFault, Exit.Verdict afterFault) {
    Exit exit = new Exit(code, request, "", List.of(MESSAGE));
    assertEquals(withoutFault, exit.judge(false, ServerJar::isRefusal));
    assertEquals(afterFault, exit.judge(true, ServerJar::isRefusal));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Terminating due to java.lang.OutOfMemoryError: Java heap space",
        "io.netty.util.internal.OutOfDirectMemoryError: failed to allocate 4194304 byte(s)",
        "The server exits: the JVM has run out of memory.",
        "# A fatal error has been detected by the Java Runtime Environment:"
      })
  void aCrashAnywhereInTheOutputIsUnexpected(String crash) {
    Exit exit = Exit.of(4, List.of(crash, "one", "two", "three", MESSAGE));
    assertEquals(Exit.Verdict.UNEXPECTED, exit.judge(true, ServerJar::isRefusal));
    assertEquals("code 4: " + crash, exit.toString());
  }

  @Test
  void aLaterKillDoesNotHideACrash() {
    Exit exit = new Exit(137, Exit.Request.KILL, "java.lang.OutOfMemoryError", List.of());
    assertEquals(Exit.Verdict.UNEXPECTED, exit.judge(true, ServerJar::isRefusal));
  }

  @Test
  void aRefusalMustEndWithAMessage() {
    String exception = "java.lang.IllegalStateException";
    String frame = "\tat Server.start(Server.java:1)";
    assertEquals(Exit.Verdict.UNEXPECTED, afterDamage(1));
    assertEquals(Exit.Verdict.UNEXPECTED, afterDamage(1, exception, frame));
    assertEquals(Exit.Verdict.UNEXPECTED, afterDamage(1, exception, frame, "\t... 9 more"));
    assertEquals(Exit.Verdict.REFUSAL, afterDamage(1, exception, frame, MESSAGE));
  }
}
