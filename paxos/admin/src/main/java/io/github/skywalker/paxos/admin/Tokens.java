package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tokens of the server, which follow their files. Thread: the one of the server. */
final class Tokens {
  private static final Logger log = LoggerFactory.getLogger(Tokens.class);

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
    this.full = new Token(options.token(), options.tokenFile());
    this.readOnly = new Token(options.readToken(), options.readTokenFile());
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
    if (readOnly.matches(given)) {
      return Given.READ_ONLY;
    }
    return full.matches(given) ? Given.FULL : Given.WRONG;
  }

  private static final class Token {
    private final @Nullable Path file;

    /** Null if there is no such token, or while its file is missing or invalid. */
    private @Nullable String secret;

    Token(@Nullable String secret, @Nullable Path file) {
      this.secret = secret;
      this.file = file;
    }

    boolean matches(String header) {
      if (file != null) {
        refresh(file);
      }
      return secret != null
          && MessageDigest.isEqual(header.getBytes(UTF_8), ("Bearer " + secret).getBytes(UTF_8));
    }

    private void refresh(Path from) {
      try {
        String next = AdminOptions.tokenIn(from);
        if (!next.equals(secret)) {
          log.info("The admin port has a new token from {}.", from);
        }
        secret = next;
      } catch (IOException invalid) {
        if (secret != null) {
          log.warn(
              "The admin port no longer accepts the token of {}: {}", from, invalid.toString());
        }
        secret = null;
      }
    }
  }
}
