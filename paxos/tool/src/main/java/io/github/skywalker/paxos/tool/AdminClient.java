package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** A client of the admin port. It uses the first address that answers. Not thread-safe. */
final class AdminClient implements Transport {

  private static final Duration CONNECT_TIME = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIME = Duration.ofSeconds(10);
  static final Duration READ_TIME = Duration.ofSeconds(60);

  /** The time limit for a change. The checkpoints of large machines take long. */
  static final Duration CHANGE_TIME = Duration.ofHours(1);

  /** Thrown if no admin port answers. */
  static final class NoAnswerException extends IOException {
    private static final long serialVersionUID = 1L;

    NoAnswerException(String message) {
      super(message);
    }
  }

  private final HttpClient http;
  private final @Nullable String token;
  private final Duration silence;
  private List<URI> addresses;

  /**
   * Creates a client, without connecting.
   *
   * @param tls trusts the certificates of the servers; null for the authorities of the JDK
   */
  AdminClient(List<URI> addresses, @Nullable String token, @Nullable SSLContext tls) {
    this(addresses, token, tls, SILENCE_TIME);
  }

  AdminClient(
      List<URI> addresses, @Nullable String token, @Nullable SSLContext tls, Duration silence) {
    this.silence = silence;
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIME);
    this.http = (tls == null ? builder : builder.sslContext(tls)).build();
    this.addresses = addresses;
    this.token = token;
  }

  @Override
  public Report call(Request request) throws IOException {
    Map<String, Object> query = new LinkedHashMap<>();
    for (int i = 0; i < request.arguments().size(); i++) {
      query.put(request.operation().parameters().get(i).name(), request.arguments().get(i));
    }
    if (request.node() != 0) {
      query.put("node", request.node());
    }
    String path = "/operations/" + request.operation().wireName();
    AdminAnswer answer =
        request.operation().isReadOnly()
            ? send(false, path, query, READ_TIME)
            : change(path, query, CHANGE_TIME);
    JsonObject json = json(answer, "rows");
    return new Report(
        json.getAsJsonArray("rows").asList().stream().map(AdminClient::row).toList(),
        json.getAsJsonArray("missing").asList().stream().map(JsonElement::getAsString).toList());
  }

  private static Row row(JsonElement json) {
    Row row = new Row();
    json.getAsJsonObject()
        .asMap()
        .forEach((name, value) -> {
          if (!(value instanceof JsonPrimitive single)) {
            row.with(
                name,
                value.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList());
          } else if (single.isBoolean()) {
            row.with(name, single.getAsBoolean());
          } else {
            row.with(name, single.isNumber() ? single.getAsNumber() : single.getAsString());
          }
        });
    return row;
  }

  /** Makes all further requests go to the server of an answer. */
  void stayWith(AdminAnswer answer) {
    addresses = List.of(answer.uri().resolve("/"));
  }

  /** Makes further requests avoid the server of an answer. Returns false if there is no other. */
  boolean avoid(AdminAnswer answer) {
    String server = answer.uri().getAuthority();
    List<URI> others =
        addresses.stream().filter(each -> !server.equals(each.getAuthority())).toList();
    if (others.isEmpty()) {
      return false;
    }
    addresses = others;
    return true;
  }

  /** Makes further requests try the server of an answer first. */
  void prefer(AdminAnswer answer) {
    String server = answer.uri().getAuthority();
    addresses =
        addresses.stream()
            .sorted(Comparator.comparing(each -> !server.equals(each.getAuthority())))
            .toList();
  }

  /** Sends a request that must not be executed twice. */
  AdminAnswer change(String path, Map<String, ?> query, Duration limit) throws IOException {
    return send(true, false, path, query, new byte[0], limit);
  }

  /**
   * Sends a request whose repetition does no harm.
   *
   * @param isAction whether the request needs POST
   */
  AdminAnswer send(boolean isAction, String path, Map<String, ?> query, Duration limit)
      throws IOException {
    return send(isAction, true, path, query, new byte[0], limit);
  }

  /** Sends an action with a body, whose repetition does no harm. */
  AdminAnswer post(String path, byte[] body, Duration limit) throws IOException {
    return send(true, true, path, Map.of(), body, limit);
  }

  /** A request goes to the next address only if it cannot have had an effect. */
  private AdminAnswer send(
      boolean isAction,
      boolean mayRepeat,
      String path,
      Map<String, ?> query,
      byte[] body,
      Duration limit)
      throws IOException {
    String target =
        path
            + query.entrySet().stream()
                .map(each ->
                    each.getKey() + "=" + URLEncoder.encode(each.getValue().toString(), UTF_8))
                .collect(Collectors.joining("&", query.isEmpty() ? "" : "?", ""));
    List<String> failures = new ArrayList<>();
    for (URI address : addresses) {
      HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(target));
      if (isAction) {
        request.POST(
            body.length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofByteArray(body));
      }
      if (token != null) { // With it, reports also have the messages of exceptions.
        request.header("Authorization", "Bearer " + token);
      }
      try {
        if (!address.equals(addresses.get(addresses.size() - 1))) {
          probe(address);
        }
        return exchange(request, mayRepeat, limit);
      } catch (ConnectException | HttpConnectTimeoutException unreachable) {
        failures.add(address.getAuthority() + ": cannot connect");
      } catch (NoAnswerException unfit) {
        failures.add(address.getAuthority() + ": " + unfit.getMessage());
      } catch (IOException broken) {
        String reason = address.getAuthority() + ": " + Request.reason(broken);
        if (isAction && !(broken instanceof SSLHandshakeException)) {
          throw new NoAnswerException(
              "The answer is missing (" + reason + "). The command may have taken effect.");
        }
        failures.add(reason);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("The command was interrupted");
      }
    }
    throw new NoAnswerException(
        "No admin port answers ("
            + String.join("; ", failures)
            + "). Name the admin port of a running node with --admin, and add --admin-ca if it uses"
            + " TLS.");
  }

  /** Repeats a request once, on a new connection, if the first one falls silent. */
  private AdminAnswer exchange(HttpRequest.Builder request, boolean mayRepeat, Duration limit)
      throws IOException, InterruptedException {
    try {
      return new AdminExchange(http, request.copy(), silence).run(limit);
    } catch (AdminExchange.SilenceException silent) {
      if (!mayRepeat) {
        throw silent;
      }
      return new AdminExchange(http, request, silence).run(limit);
    }
  }

  /** Checks, before a request that can take long, that a server runs and has the operations. */
  private void probe(URI address) throws NoAnswerException, InterruptedException {
    HttpRequest.Builder table =
        HttpRequest.newBuilder(address.resolve("/operations")).timeout(CONNECT_TIME);
    int status;
    try {
      status = new AdminExchange(http, table, silence).run(READ_TIME).statusCode();
    } catch (IOException silent) {
      throw new NoAnswerException(
          Objects.requireNonNullElse(silent.getMessage(), "cannot connect"));
    }
    if (status != 200) {
      throw new NoAnswerException("HTTP status " + status);
    }
  }

  /**
   * Returns the content of an answer.
   *
   * @throws IOException if it lacks the expected field; the message is the reason of the server
   */
  static JsonObject json(AdminAnswer answer, String expected) throws IOException {
    JsonObject json = parse(answer);
    if (!json.has(expected)) {
      throw refusal(answer);
    }
    return json;
  }

  /** Returns the reason for which a server has refused a request. */
  static IOException refusal(AdminAnswer answer) {
    JsonElement error = parse(answer).get("error");
    if (error == null || !error.isJsonPrimitive()) {
      return new NoAnswerException(
          answer.uri().getAuthority()
              + " has answered with HTTP status "
              + answer.statusCode()
              + ", but it is no admin port of version 0.8.0 or later.");
    }
    return new IOException(
        error.getAsString()
            + (answer.statusCode() == 401 ? " Name its file with --admin-token-file." : ""));
  }

  /** Returns an answer as JSON; an empty object if it is something else. */
  private static JsonObject parse(AdminAnswer answer) {
    try {
      return JsonParser.parseString(new String(answer.body(), UTF_8)) instanceof JsonObject json
          ? json
          : new JsonObject();
    } catch (JsonParseException otherText) {
      return new JsonObject();
    }
  }
}
