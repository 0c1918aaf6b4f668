package typical;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** One process of the application, which can be started again. */
final class Worker {
  final String name;
  final int web = FreePorts.find();
  final int management = FreePorts.find();

  private final ProcessBuilder builder;
  private final Path log;
  private Process process;

  Worker(String name, Path directory, String jdk, Jvm jvm) {
    this.name = name;
    this.log = directory.resolve(name + ".log");
    this.builder =
        jvm.options("-XX:+UseSerialGC", "-Xmx256m", "-Djava.io.tmpdir=" + directory)
            .arguments(
                List.of(
                    "--worker=" + name,
                    "--server.port=" + web,
                    "--management.server.port=" + management))
            .builder()
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    builder.command().set(0, Path.of(jdk, "bin", "java").toString());
  }

  void start() throws IOException {
    process = builder.start();
  }

  /** Returns the status and the body. */
  String get(int port, String path, boolean withPassword) throws IOException {
    var call =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    call.setReadTimeout(60_000);
    call.setInstanceFollowRedirects(false);
    call.setRequestProperty("Accept", "application/json");
    if (withPassword) {
      call.setRequestProperty(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString("user:test".getBytes(UTF_8)));
    }
    int status = call.getResponseCode();
    try (InputStream body = status < 400 ? call.getInputStream() : call.getErrorStream()) {
      return status + " " + (body == null ? "" : new String(body.readAllBytes(), UTF_8));
    }
  }

  /** Waits until a path below that of the health answers with the status UP. */
  void awaitUp(String path) {
    Await.slowly(180, path + " of " + name)
        .failFast("See " + log, () -> !process.isAlive())
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> get(management, "/actuator/health/" + path, !path.equals("readiness")),
            answer -> answer.contains("\"UP\""));
  }

  List<String> lines(String pattern) throws IOException {
    return Files.readAllLines(log).stream().filter(Pattern.compile(pattern).asPredicate()).toList();
  }

  /** Sends SIGTERM. */
  void stop() {
    process.destroy();
  }

  void awaitExit() throws InterruptedException {
    assertTrue(process.waitFor(60, TimeUnit.SECONDS), name + " has not ended");
  }

  void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }
}
