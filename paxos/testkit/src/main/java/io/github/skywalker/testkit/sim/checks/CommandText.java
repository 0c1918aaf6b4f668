package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Formats the commands, outputs and states of a user's machine for messages.
 *
 * @param ofCommand the user's method for commands; null to show their bytes
 */
@NullMarked
public record CommandText(@Nullable Function<byte[], String> ofCommand) {

  private static final int MAX_BYTES = 200;

  /** The text of a command. */
  String of(byte[] command) {
    return ofCommand == null ? ofBytes(command) : ofCommand.apply(command.clone());
  }

  /** The text of a command, a message or a reply. */
  String of(MachineCall.Command command) {
    return command
        .reply()
        .map(reply ->
            "reply " + reply.outcome() + " of " + reply.target() + " to " + of(reply.command()))
        .orElseGet(
            () -> of(command.bytes()) + command.sender().map(name -> " from " + name).orElse(""));
  }

  /**
   * The text of the commands of a call.
   *
   * @param most the largest number of commands to show
   */
  String of(MachineCall call, int most) {
    List<MachineCall.Command> commands = call.commands();
    if (call.isWakeUp()) {
      return "wake up at " + call.time();
    }
    if (commands.isEmpty()) {
      return "none";
    }
    int rest = commands.size() - most;
    return commands.stream()
        .limit(most)
        .map(this::of)
        .collect(Collectors.joining(", ", "", rest > 0 ? " and " + rest + " more" : ""));
  }

  /** The text of an output. */
  String ofOutput(@Nullable Object output) {
    return output instanceof byte[] bytes ? ofBytes(bytes) : String.valueOf(output);
  }

  /** The text of a digest; null stands for a machine without digests. */
  String ofDigest(byte @Nullable [] digest) {
    return digest == null ? "no digest" : ofBytes(digest);
  }

  /** Shows bytes as text if all of them are printable, else in hexadecimal digits. */
  public static String ofBytes(byte[] bytes) {
    byte[] shown = Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BYTES));
    String rest = bytes.length > MAX_BYTES ? "… (" + bytes.length + " bytes)" : "";
    String text = new String(shown, UTF_8);
    boolean isText = text.chars().allMatch(each -> each >= ' ' && each != 0x7f && each != 0xfffd);
    return (isText ? '"' + text + '"' : HexFormat.of().formatHex(shown)) + rest;
  }
}
