package io.github.skywalker.examples.journey.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.admin.AdminOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The token that allows the commands of operators, on the client port as on the admin port. A
 * change of its file takes effect within a second. Thread: any.
 */
public final class AdminToken {

  /** The user for whom the token is the password. */
  public static final String USER = "operator";

  /** The environment variable with the path of the file. */
  public static final String FILE_VARIABLE = "JOURNEY_ADMIN_TOKEN_FILE";

  private static final Logger log = LoggerFactory.getLogger(AdminToken.class);

  private final Path file;
  private final Supplier<Optional<String>> present =
      Suppliers.memoizeWithExpiration(this::reload, Duration.ofSeconds(1));

  /** Guarded by the lock of {@link #present}. */
  private boolean wasUsable = true;

  /** Reads nothing yet. */
  public AdminToken(Path file) {
    this.file = file;
  }

  /**
   * Returns the token of the option, of {@link #FILE_VARIABLE}, or else the one beside the
   * certificate; null if there is none.
   *
   * @throws IOException if its file is unusable
   */
  public static @Nullable AdminToken find(@Nullable Path option, @Nullable TlsOptions tls)
      throws IOException {
    String variable = System.getenv().getOrDefault(FILE_VARIABLE, "");
    Path file = option != null || variable.isEmpty() ? option : Path.of(variable);
    if (file == null && tls != null) {
      Path beside = tls.certificate().resolveSibling("admin-token");
      file = Files.exists(beside) ? beside : null;
    }
    if (file == null) {
      return null;
    }
    AdminToken token = new AdminToken(file.toAbsolutePath());
    var _ = token.read();
    return token;
  }

  public Path file() {
    return file;
  }

  /** Reads the token from its file. */
  public String read() throws IOException {
    return Objects.requireNonNull(AdminOptions.onLoopback(0).withTokenFile(file).token());
  }

  /** Checks a token. The time taken does not depend on the correct token. */
  public boolean accepts(byte[] given) {
    return present
        .get()
        .filter(own -> MessageDigest.isEqual(given, own.getBytes(UTF_8)))
        .isPresent();
  }

  private Optional<String> reload() {
    try {
      String token = read();
      wasUsable = true;
      return Optional.of(token);
    } catch (IOException unusable) {
      if (wasUsable) {
        log.warn("The client port accepts no admin token: {}", unusable.getMessage());
      }
      wasUsable = false;
      return Optional.empty();
    }
  }
}
