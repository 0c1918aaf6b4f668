package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The token of the server, which follows its file. Thread: the one of the server. */
final class Token {
  private static final Logger log = LoggerFactory.getLogger(Token.class);

  /** The token of a request. */
  enum Given {
    NONE,
    WRONG,
    RIGHT
  }

  private AdminOptions options;
  private boolean isFileInvalid;

  Token(AdminOptions options) {
    this.options = options;
  }

  /** Whether actions are possible at all. */
  boolean exists() {
    return options.token() != null;
  }

  Given check(HttpHeaders headers) {
    String given = headers.get(HttpHeaderNames.AUTHORIZATION, "");
    if (!exists() || given.isEmpty() || given.equals("Bearer")) {
      return Given.NONE;
    }
    refresh();
    byte[] expected = ("Bearer " + options.token()).getBytes(UTF_8);
    return MessageDigest.isEqual(given.getBytes(UTF_8), expected) ? Given.RIGHT : Given.WRONG;
  }

  /** A file that is being replaced can be missing or empty for a moment. */
  private void refresh() {
    Path file = options.tokenFile();
    if (file == null) {
      return;
    }
    try {
      AdminOptions next = options.withTokenFile(file);
      if (!Objects.equals(next.token(), options.token())) {
        log.info("The admin port has a new token from {}.", file);
      }
      options = next;
      isFileInvalid = false;
    } catch (IOException invalid) {
      if (!isFileInvalid) {
        log.warn("The admin port keeps its previous token: {}", invalid.toString());
      }
      isFileInvalid = true;
    }
  }
}
