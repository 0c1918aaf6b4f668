package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class ControlResultTest {

  @Test
  void aFailureWithoutAMessageIsNamedByItsClass() {
    assertEquals(
        ControlResult.of(Status.UNAVAILABLE, "java.util.concurrent.TimeoutException"),
        ControlResult.ofFailure(new CompletionException(new TimeoutException())));
    assertEquals(
        "java.util.concurrent.TimeoutException",
        ControlResult.ofFailure(new TimeoutException("")).detail());
  }
}
