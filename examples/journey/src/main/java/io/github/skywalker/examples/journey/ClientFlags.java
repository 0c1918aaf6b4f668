package io.github.skywalker.examples.journey;

import io.github.skywalker.api.PasswordFile;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientAccess;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.server.session.IdleTimes;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command line options of the client port. An option that Redis also has uses the same name.
 */
final class ClientFlags {

  static final String NODES_ONLY = "--tls-nodes-only";

  @Option(
      names = "--requirepass",
      paramLabel = "PASSWORD",
      description =
          "password that clients must send; a server then needs --tls. Other users of this computer"
              + " can see it in the list of processes. Default: the environment variable "
              + RedisClient.PASSWORD_VARIABLE)
  private @Nullable String password;

  @Option(
      names = "--requirepass-file",
      paramLabel = "FILE",
      description = "instead of --requirepass: file with the password in its first line")
  private @Nullable Path passwordFile;

  @Option(
      names = "--redirect",
      description =
          "answer MOVED instead of forwarding, so that cluster clients connect to the master of"
              + " each key")
  private boolean redirect;

  @Option(
      names = "--maxclients",
      paramLabel = "N",
      description = "highest number of client connections of a server; default ${DEFAULT-VALUE}")
  private int maxClients = ClientOptions.DEFAULT.maxClients();

  @Option(
      names = "--tcp-keepalive",
      paramLabel = "SECONDS",
      description =
          "probe a client connection that has been idle for this time; 0 for never; default"
              + " ${DEFAULT-VALUE}")
  private int keepaliveSeconds = IdleTimes.DEFAULT.keepaliveSeconds();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "close a client connection that has been idle for this time, unless it is blocked or"
              + " subscribed; default 0, for never")
  private int timeoutSeconds = IdleTimes.DEFAULT.timeoutSeconds();

  @Option(
      names = "--tls-auth-clients",
      paramLabel = "yes|no|optional",
      description = "whether clients need a certificate; nodes always do; default yes")
  private @Nullable String certificates;

  @Option(
      names = NODES_ONLY,
      description = "use TLS only between the servers, and not on the client port")
  private boolean hasPlainClients;

  @Option(
      names = "--protected-mode",
      paramLabel = "yes|no",
      description =
          "whether a server without a password refuses the clients of other computers that have no"
              + " certificate; default yes")
  private @Nullable String protectedMode;

  @Option(
      names = "--sentinel-name",
      paramLabel = "NAME",
      description = "name of the master for clients in Sentinel mode; default ${DEFAULT-VALUE}")
  private String sentinelName = Discovery.DEFAULT.sentinelName();

  @Option(
      names = "--sentinel-port-offset",
      paramLabel = "N",
      description =
          "also listen as a sentinel, on the client port plus N, and report the role slave unless"
              + " this server is the named master; for Predis and StackExchange.Redis")
  private int sentinelOffset;

  @Option(
      names = "--disconnect-when-down",
      description =
          "close all client connections when the server loses the majority, so that clients look"
              + " for another server")
  private boolean disconnectsWhenDown;

  /**
   * Checks the options, and reads the password.
   *
   * @param announcedHost see {@link Discovery#host}
   * @param announcedPort see {@link Discovery#port}
   */
  ClientOptions options(boolean usesTls, String announcedHost, int announcedPort)
      throws IOException {
    if (certificates != null && !usesTls) {
      throw new IllegalArgumentException(
          "--tls-auth-clients needs --tls, or --tls-cert, --tls-key and --tls-ca");
    } else if (hasPlainClients && (certificates != null || !usesTls)) {
      throw new IllegalArgumentException(
          NODES_ONLY + " needs --tls, and excludes --tls-auth-clients");
    }
    ClientAuth auth =
        switch (certificates == null ? "yes" : certificates.toLowerCase(Locale.ROOT)) {
          case "yes" -> ClientAuth.REQUIRE;
          case "no" -> ClientAuth.NONE;
          case "optional" -> ClientAuth.OPTIONAL;
          default ->
              throw new IllegalArgumentException(
                  "--tls-auth-clients must be yes, no or optional; got " + certificates);
        };
    return new ClientOptions(
        password(),
        redirect,
        maxClients,
        ClientOptions.DEFAULT.maxMemory(),
        auth,
        new Discovery(
            announcedHost, announcedPort, sentinelName, disconnectsWhenDown, sentinelOffset),
        new IdleTimes(keepaliveSeconds, timeoutSeconds),
        access(null, false));
  }

  /**
   * Returns the rules for access.
   *
   * @param allowsPlain whether the server has {@code --tls-allow-plain}
   */
  ClientAccess access(@Nullable AdminToken token, boolean allowsPlain) {
    boolean isProtected = protectedMode == null || protectedMode.equalsIgnoreCase("yes");
    if (!isProtected && !"no".equalsIgnoreCase(protectedMode)) {
      throw new IllegalArgumentException(
          "--protected-mode must be yes or no; got " + protectedMode);
    }
    Encryption usual = allowsPlain ? Encryption.OPTIONAL : Encryption.REQUIRED;
    return new ClientAccess(isProtected, token, hasPlainClients ? Encryption.NONE : usual);
  }

  /** Whether {@code --tls-nodes-only} was given. */
  boolean hasPlainClients() {
    return hasPlainClients;
  }

  private String password() throws IOException {
    if (passwordFile != null) {
      if (password != null) {
        throw new IllegalArgumentException("Give either --requirepass or --requirepass-file");
      }
      return new String(new PasswordFile(passwordFile).read());
    }
    if (password != null && password.isEmpty()) {
      throw new IllegalArgumentException(
          "--requirepass is empty; omit it if clients need no password");
    }
    String given =
        password != null
            ? password
            : System.getenv().getOrDefault(RedisClient.PASSWORD_VARIABLE, "");
    if (given.indexOf('\uFFFD') >= 0) {
      throw new IllegalArgumentException(
          "The password has characters that the locale cannot decode; use a UTF-8 locale or"
              + " --requirepass-file");
    }
    return given;
  }

  /** Returns these options for the command line of a child process, without the password. */
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (passwordFile != null) {
      words.addAll(List.of("--requirepass-file", passwordFile.toAbsolutePath().toString()));
    }
    if (redirect) {
      words.add("--redirect");
    }
    if (maxClients != ClientOptions.DEFAULT.maxClients()) {
      words.addAll(List.of("--maxclients", Integer.toString(maxClients)));
    }
    if (keepaliveSeconds != IdleTimes.DEFAULT.keepaliveSeconds()) {
      words.add("--tcp-keepalive=" + keepaliveSeconds);
    }
    if (timeoutSeconds != IdleTimes.DEFAULT.timeoutSeconds()) {
      words.add("--timeout=" + timeoutSeconds);
    }
    if (certificates != null) {
      words.addAll(List.of("--tls-auth-clients", certificates));
    }
    if (hasPlainClients) {
      words.add(NODES_ONLY);
    }
    if (protectedMode != null) {
      words.addAll(List.of("--protected-mode", protectedMode));
    }
    if (!sentinelName.equals(Discovery.DEFAULT.sentinelName())) {
      words.addAll(List.of("--sentinel-name", sentinelName));
    }
    if (sentinelOffset != 0) {
      words.add("--sentinel-port-offset=" + sentinelOffset);
    }
    if (disconnectsWhenDown) {
      words.add("--disconnect-when-down");
    }
    return words;
  }

  /** Returns the environment variables that pass the password to a child process. */
  Map<String, String> environment() {
    return password == null ? Map.of() : Map.of(RedisClient.PASSWORD_VARIABLE, password);
  }

  /** Returns the options that redis-cli needs for a server with these flags, each after a space. */
  String redisOptions() {
    return (redirect ? " -c" : "") + (password != null || passwordFile != null ? " --askpass" : "");
  }
}
