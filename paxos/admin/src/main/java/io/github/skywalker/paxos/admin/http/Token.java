package io.github.skywalker.paxos.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A bearer token, which can follow its file. Thread: any, but one refresh at a time. */
public final class Token {
  private static final Logger log = LoggerFactory.getLogger(Token.class);

  private static final int MIN_LENGTH = 16;
  private static final int MAX_LENGTH = 200;
  private static final String SCHEME = "Bearer ";

  private final String server;
  private final @Nullable Path file;

  /** Null if there is no such token, or while its file is missing or invalid. */
  private volatile byte @Nullable [] secret;

  /**
   * Creates a token.
   *
   * @param server for messages, such as "the gateway"
   */
  public Token(String server, @Nullable String secret, @Nullable Path file) {
    this.server = server;
    this.secret = secret == null ? null : secret.getBytes(UTF_8);
    this.file = file;
  }

  /** Throws if a token is too short to be safe, or has characters that HTTP does not allow. */
  public static void check(@Nullable String token, String server) {
    if (token != null
        && (token.length() < MIN_LENGTH
            || token.length() > MAX_LENGTH
            || !token.chars().allMatch(c -> c > ' ' && c < 127))) {
      throw new IllegalArgumentException(
          ("The token for %s must have %s to %s printable ASCII characters and no blanks."
                  + " \"openssl rand -hex 16\" prints one.")
              .formatted(server, MIN_LENGTH, MAX_LENGTH));
    }
  }

  /** Returns the token in the first line of a file. */
  public static String in(Path file, String server) throws IOException {
    String first = TextFile.firstLine(file).strip();
    try {
      check(first, server);
      return first;
    } catch (IllegalArgumentException invalid) {
      throw new IOException(file + ": " + invalid.getMessage(), invalid);
    }
  }

  /** Returns the token in a header {@code Authorization}; empty if it has none. */
  public static byte[] ofHeader(String value) {
    boolean isBearer = value.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    return isBearer ? value.substring(SCHEME.length()).getBytes(UTF_8) : new byte[0];
  }

  /** Compares in a time that tells nothing about the secret. */
  public boolean matches(byte[] given) {
    byte[] present = secret;
    return present != null && MessageDigest.isEqual(given, present);
  }

  /** Reads the file again, if there is one. */
  public void refresh() {
    if (file == null) {
      return;
    }
    try {
      byte[] next = in(file, server).getBytes(UTF_8);
      if (!Arrays.equals(next, secret)) {
        log.info("There is a new token for {} in {}.", server, file);
      }
      secret = next;
    } catch (IOException invalid) {
      if (secret != null) {
        log.warn("The token of {} is no longer valid for {}: {}", file, server, invalid.toString());
      }
      secret = null;
    }
  }
}
