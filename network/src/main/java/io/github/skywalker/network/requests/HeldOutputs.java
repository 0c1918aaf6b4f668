package io.github.skywalker.network.requests;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Passes {@link HeldBytes} to a caller in this process, and releases them. Thread: that of the
 * callback, which may wait for the disk.
 */
public final class HeldOutputs {
  private HeldOutputs() {}

  /** Returns a result with the array in place of held bytes, and any other result as it is. */
  public static ProposeResult read(ProposeResult result) {
    if (!(result.output() instanceof HeldBytes held)) {
      return result;
    }
    try {
      return new ProposeResult(
          result.status(),
          result.instance(),
          held.read(),
          result.master(),
          result.detail(),
          result.status() == Status.OK,
          false);
    } catch (IOException lost) {
      String why = "the output is lost: " + ExceptionText.rawMessage(lost);
      return new ProposeResult(
          result.status(), result.instance(), null, result.master(), why, false, false);
    } finally {
      held.release();
    }
  }

  public static void complete(CompletableFuture<? super byte[]> future, HeldBytes answer) {
    byte[] bytes;
    try {
      bytes = answer.read();
    } catch (IOException lost) {
      answer.release();
      future.completeExceptionally(
          new NodeException(
              Status.OVERLOADED, "The answer is lost: " + ExceptionText.rawMessage(lost)));
      return;
    }
    answer.release(); // First, since completing the future runs code of the application.
    future.complete(bytes);
  }
}
