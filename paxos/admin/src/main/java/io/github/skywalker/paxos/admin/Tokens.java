package io.github.skywalker.paxos.admin;

import io.github.skywalker.paxos.admin.http.Token;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;

/** The tokens of the server, which follow their files. Thread: the one of the server. */
final class Tokens {
  private static final String PORT = "the admin port";

  /** The token of a request. */
  enum Given {
    NONE,
    WRONG,
    READ_ONLY,
    FULL
  }

  private final Token full;
  private final Token readOnly;
  private final boolean allowsActions;
  private final boolean allMayRead;

  /** The place of the token for actions. Only callers on this computer learn its path. */
  private final String place;

  Tokens(AdminOptions options) {
    this.full = new Token(PORT, options.token(), options.tokenFile());
    this.readOnly = new Token(PORT, options.readToken(), options.readTokenFile());
    this.allowsActions = options.token() != null;
    this.allMayRead =
        options.address().getAddress().isLoopbackAddress() && options.readToken() == null;
    this.place =
        options.tokenFile() != null && allMayRead
            ? "the file " + options.tokenFile().toAbsolutePath()
            : "the file that the node was started with: see --admin-token-file and"
                + " --admin-read-token-file, or AdminOptions. \"skywalker certificates\" names"
                + " these files admin-token and read-token";
  }

  /** Whether the server was started with the token for actions. */
  boolean allowsActions() {
    return allowsActions;
  }

  /** Whether a caller may read the page's data, the metrics, and the reasons of probes. */
  boolean mayRead(Given given) {
    return allMayRead || given == Given.READ_ONLY || given == Given.FULL;
  }

  /** Tells a person why a token is refused, and where the right one is. */
  String explain(Given given) {
    return (given == Given.NONE ? "The token is missing." : "This is not the token of this node.")
        + " It is the first line of "
        + place
        + ".";
  }

  /** Reads the files again. If both have the same token now, it can only read. */
  Given check(HttpHeaders headers) {
    String given = headers.get(HttpHeaderNames.AUTHORIZATION, "");
    if (given.isEmpty() || given.equals("Bearer")) {
      return Given.NONE;
    }
    if (matches(readOnly, given)) {
      return Given.READ_ONLY;
    }
    return matches(full, given) ? Given.FULL : Given.WRONG;
  }

  private static boolean matches(Token token, String header) {
    token.refresh();
    return token.matches(Token.ofHeader(header));
  }
}
