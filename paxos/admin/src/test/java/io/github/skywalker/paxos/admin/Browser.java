package io.github.skywalker.paxos.admin;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.util.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A headless Chromium, controlled through ChromeDriver. Both are found on the {@code PATH}, or with
 * the system properties {@code chromium} and {@code chromedriver}.
 */
final class Browser {

  private static final Gson GSON = new Gson();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process driver;
  private final String address;
  private String session = "";

  /** Starts the browser with an empty profile. */
  Browser(Path profile) throws Exception {
    int port = FreePorts.find();
    this.address = "http://127.0.0.1:" + port;
    this.driver =
        new ProcessBuilder(find("chromedriver").orElseThrow().toString(), "--port=" + port)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    List<String> options =
        new ArrayList<>(
            List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + profile));
    if (ProcessHandle.current().info().user().equals(Optional.of("root"))) {
      options.add("--no-sandbox"); // Chromium does not start as root otherwise.
    }
    Map<String, Object> chrome =
        Map.of("binary", find("chromium").orElseThrow().toString(), "args", options);
    Map<String, Object> wanted =
        Map.of(
            "browserName",
            "chrome",
            "goog:chromeOptions",
            chrome,
            "goog:loggingPrefs",
            Map.of("performance", "ALL", "browser", "ALL"));
    try {
      awaitDriver();
      JsonElement started = post("/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
      session = "/session/" + started.getAsJsonObject().get("sessionId").getAsString();
    } catch (Exception | Error failed) {
      driver.destroy();
      throw failed;
    }
  }

  /** Returns the path of a program. */
  static Optional<Path> find(String program) {
    String set = System.getProperty(program);
    if (set != null) {
      return Optional.of(Path.of(set));
    }
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private void awaitDriver() throws Exception {
    for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60); ; ) {
      try {
        if (send("GET", "/status", "").getAsJsonObject().get("ready").getAsBoolean()) {
          return;
        }
      } catch (IOException notYet) {
        if (System.nanoTime() > end || !driver.isAlive()) {
          throw notYet;
        }
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  private JsonElement send(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address + path))
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new AssertionError(path + ": " + answer.body());
    }
    return JsonParser.parseString(answer.body()).getAsJsonObject().get("value");
  }

  private JsonElement post(String path, Object body) throws Exception {
    return send("POST", path, GSON.toJson(body));
  }

  void open(String page) throws Exception {
    post(session + "/url", Map.of("url", page));
  }

  /** Selects an entry of the admin page's menu, and waits for its view. */
  void show(String view) throws Exception {
    String link = "document.querySelector('#menu a[href=\"#/" + view + "\"]')";
    await(link + ".checkVisibility()");
    run(link + ".click()");
    await("document.getElementById('" + view + "-view').checkVisibility()");
  }

  /** Runs a function body in the page, and returns its result as text. */
  String run(String script) throws Exception {
    JsonElement result =
        post(session + "/execute/sync", Map.of("script", script, "args", List.of()));
    return result.isJsonPrimitive() ? result.getAsString() : result.toString();
  }

  /** Waits until an expression is true in the page. */
  void await(String expression) throws Exception {
    for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        !run("return Boolean(" + expression + ")").equals("true"); ) {
      if (System.nanoTime() > end) {
        throw new AssertionError(
            "Not true within 60 s: " + expression + "\n" + run("return document.body.innerText"));
      }
      LockSupport.parkNanos(50_000_000);
    }
  }

  /** Presses and releases keys, one after the other. */
  void type(String keys) throws Exception {
    List<Map<String, String>> steps = new ArrayList<>();
    for (String key : List.of(keys.split("", 0))) {
      steps.add(Map.of("type", "keyDown", "value", key));
      steps.add(Map.of("type", "keyUp", "value", key));
    }
    Map<String, Object> keyboard = Map.of("type", "key", "id", "keyboard", "actions", steps);
    post(session + "/actions", Map.of("actions", List.of(keyboard)));
  }

  private void command(String name, Map<String, Object> parameters) throws Exception {
    post(session + "/goog/cdp/execute", Map.of("cmd", name, "params", parameters));
  }

  /** Sets the size of the window, and the colours that the user prefers. */
  void setScreen(int width, int height, boolean isPhone, boolean isDark) throws Exception {
    command(
        "Emulation.setDeviceMetricsOverride",
        Map.of(
            "width", width,
            "height", height,
            "deviceScaleFactor", isPhone ? 2 : 1,
            "mobile", isPhone));
    Map<String, String> scheme =
        Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light");
    command("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
  }

  /** Writes a picture of the upper part of the page. */
  void takePicture(Path file, int width, int height) throws Exception {
    Map<String, Integer> part =
        Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", 1);
    Map<String, Object> whole = Map.of("captureBeyondViewport", true, "clip", part);
    JsonElement picture =
        post(
            session + "/goog/cdp/execute",
            Map.of("cmd", "Page.captureScreenshot", "params", whole));
    Files.createDirectories(file.getParent());
    Files.write(
        file, Base64.getDecoder().decode(picture.getAsJsonObject().get("data").getAsString()));
  }

  /** Returns the addresses that a page has requested. */
  List<String> requests(String page) throws Exception {
    List<String> addresses = new ArrayList<>();
    for (JsonElement entry :
        post(session + "/se/log", Map.of("type", "performance")).getAsJsonArray()) {
      String text = entry.getAsJsonObject().get("message").getAsString();
      JsonObject message =
          JsonParser.parseString(text).getAsJsonObject().getAsJsonObject("message");
      if (message.get("method").getAsString().equals("Network.requestWillBeSent")) {
        JsonObject parameters = message.getAsJsonObject("params");
        if (parameters.get("documentURL").getAsString().equals(page)) {
          addresses.add(parameters.getAsJsonObject("request").get("url").getAsString());
        }
      }
    }
    return addresses;
  }

  /** Returns the errors and warnings of the page since the last call. */
  String errors() throws Exception {
    return post(session + "/se/log", Map.of("type", "browser")).toString();
  }

  /** Ends the browser. */
  void quit() throws Exception {
    try {
      send("DELETE", session, "");
    } finally {
      driver.destroy();
      driver.waitFor(10, TimeUnit.SECONDS);
    }
  }
}
