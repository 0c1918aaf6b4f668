package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import io.github.skywalker.paxos.admin.http.RequestGuard;
import io.github.skywalker.paxos.admin.http.Token;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides by its headers whether a request is served, and for which client. Thread: any. */
final class Doorway {
  private final RequestGuard guard;
  private final Set<String> origins;
  private final Map<String, Token> byClient = new HashMap<>();

  Doorway(GatewayOptions options) throws IOException {
    this.guard = new RequestGuard(options.hostNames, options.address.getHostString());
    this.origins = options.origins;
    Map<String, Path> byToken = new HashMap<>();
    for (Map.Entry<String, Path> each : options.tokenFiles.entrySet()) {
      Path file = each.getValue();
      String secret = Token.in(file, "the gateway");
      Path other = byToken.put(secret, file);
      if (other != null) {
        throw new IOException(file + " and " + other + " have the same token. Replace one of them");
      }
      byClient.put(each.getKey(), new Token("the gateway", secret, file));
    }
  }

  boolean hasTokens() {
    return !byClient.isEmpty();
  }

  /** Reads the files of the tokens again. Thread: one at a time. */
  void readTokens() {
    byClient.values().forEach(Token::refresh);
  }

  /**
   * Checks that no web page of a foreign site has caused a request.
   *
   * @return the origin of a page that may read the answer; null if the request has no such origin
   */
  @Nullable String checkSite(HttpHeaders headers) {
    // A page cannot know a token, so a gateway with tokens answers under any name.
    if (!hasTokens() && guard.unknownHost(headers).isPresent()) {
      throw new HttpProblem(
          Kind.WRONG_HOST,
          "Use its IP address, or add the name to GatewayOptions.withHostNames or --host-names.");
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin != null && origins.contains(origin)) {
      return origin;
    } else if (guard.siteRefusal(headers).isPresent()) {
      throw new HttpProblem(
          Kind.FORBIDDEN,
          "Pages of other sites need their origin in GatewayOptions.withOrigins or --origins.");
    }
    return null;
  }

  /** Returns the name of the client whose token a request has. */
  String clientOf(HttpHeaders headers) {
    if (!hasTokens()) {
      return "";
    }
    byte[] given = Token.ofHeader(headers.get(HttpHeaderNames.AUTHORIZATION, ""));
    String found = null;
    int matches = 0;
    for (Map.Entry<String, Token> each : byClient.entrySet()) {
      if (each.getValue().matches(given)) {
        found = each.getKey();
        matches++;
      }
    }
    if (found == null || matches > 1) { // A changed file can have the token of another client.
      throw new HttpProblem(
          Kind.UNAUTHORIZED,
          "Send the header \"Authorization: Bearer TOKEN\", with the first line of the gateway's"
              + " token file.");
    }
    return found;
  }
}
