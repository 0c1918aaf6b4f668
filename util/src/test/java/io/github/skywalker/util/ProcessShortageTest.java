package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

final class ProcessShortageTest {

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unprintable(Throwable cause) {
      super(null, cause);
    }

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  @Test
  void theCausesDecideIfAMessageThrows() {
    assertTrue(
        ProcessShortage.isCauseOf(new Unprintable(new java.nio.file.AccessDeniedException("a"))));
    assertFalse(ProcessShortage.isCauseOf(new Unprintable(new IOException("Input/output error"))));
  }

  @Test
  void theTextOfAnExceptionDecidesNothing() {
    assertFalse(ProcessShortage.isCauseOf(new IllegalStateException("Permission denied for Ada")));
    assertTrue(
        ProcessShortage.isCauseOf(new FileSystemException("a", null, "Zu viele offene Dateien")));
  }

  private static final class AccessDeniedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @Test
  void theNameOfAnApplicationsExceptionShowsNoShortage() {
    assertFalse(ProcessShortage.isCauseOf(new AccessDeniedException()));
  }
}
