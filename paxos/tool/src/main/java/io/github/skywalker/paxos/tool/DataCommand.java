package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that runs operations of {@code DataOperations}, through the admin port. */
abstract class DataCommand implements Callable<Integer> {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Option(names = "--json", description = "prints the result as JSON")
  boolean json;

  /** Runs the command, and returns its exit code. */
  abstract int run() throws IOException;

  @Override
  public final Integer call() throws IOException {
    try {
      return run();
    } catch (IOException | RuntimeException failure) {
      if (json) {
        JsonObject answer = Json.of("error", Request.reason(failure));
        answer.addProperty("ok", false);
        print(answer, "");
      }
      throw failure;
    }
  }

  /**
   * Runs an operation whose repetition does no harm.
   *
   * @param parameters a collection repeats its parameter
   * @throws IllegalArgumentException if the node refuses an argument
   */
  JsonObject ask(String operation, Map<String, ?> parameters) throws IOException {
    StringJoiner form = new StringJoiner("&");
    parameters.forEach((name, given) -> {
      for (Object value : given instanceof Collection<?> many ? many : List.of(given)) {
        form.add(name + "=" + URLEncoder.encode(value.toString(), UTF_8));
      }
    });
    AdminAnswer answer =
        access
            .client()
            .post("/data/" + operation, form.toString().getBytes(UTF_8), AdminClient.READ_TIME);
    if (answer.statusCode() == 200) {
      return AdminClient.json(answer, "ok");
    } else if (answer.statusCode() == 404 || answer.statusCode() == 405) {
      throw new IOException(
          answer.uri().getAuthority() + " runs an earlier version, which lacks " + operation + ".");
    }
    IOException refusal = AdminClient.refusal(answer);
    if (answer.statusCode() == 400) {
      throw new IllegalArgumentException(printable(String.valueOf(refusal.getMessage())));
    }
    throw refusal;
  }

  /** Prints the answer with {@code --json}, and otherwise the text. */
  void print(JsonObject answer, String text) {
    PrintWriter out = spec.commandLine().getOut();
    out.print(json ? printable(answer.toString()) + "\n" : text);
    out.flush();
  }

  /** Prints a line that is no part of the result. */
  void note(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(printable(line));
    err.flush();
  }

  /** Escapes the characters of a user's text that can command a terminal, as JSON does. */
  static String printable(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(found -> {
          StringBuilder escaped = new StringBuilder();
          for (char each : found.group().toCharArray()) {
            escaped.append("\\u").append(HexFormat.of().toHexDigits(each));
          }
          return Matcher.quoteReplacement(escaped.toString());
        });
  }
}
