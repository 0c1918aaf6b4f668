package io.github.skywalker.examples.journey;

import io.github.skywalker.api.PasswordFile;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that connect to servers: the password, the token and TLS. */
final class ConnectionFlags {

  @Option(
      names = {"-a", "--pass"},
      paramLabel = "PASSWORD",
      description =
          "password of the servers; other users of this computer can see it in the list of"
              + " processes. Default: the environment variable "
              + RedisClient.PASSWORD_VARIABLE)
  private @Nullable String password;

  @Option(
      names = "--pass-file",
      paramLabel = "FILE",
      description = "file with the password in its first line")
  private @Nullable Path passwordFile;

  @Option(
      names = "--askpass",
      interactive = true,
      prompt = "Password: ",
      description = "ask for the password")
  private @Nullable String typed;

  @Option(
      names = "--admin-token-file",
      paramLabel = "FILE",
      description =
          "file with the token that the commands of operators need; it replaces the password."
              + " Default: the file in the environment variable "
              + AdminToken.FILE_VARIABLE
              + ", or admin-token in the folder of --tls")
  private @Nullable Path tokenFile;

  @Mixin private TlsFlags tls = new TlsFlags();

  Servers.Connector connector() throws IOException {
    if (Stream.of(password, passwordFile, typed).filter(Objects::nonNull).count() > 1) {
      throw new IllegalArgumentException("Give only one of --pass, --pass-file and --askpass");
    }
    TlsOptions options = tls.options();
    TlsFiles files = options == null ? null : TlsFiles.read(options);
    return RedisClient.connector(files, password(), AdminToken.find(tokenFile, options));
  }

  private @Nullable String password() throws IOException {
    if (passwordFile != null) {
      return new String(new PasswordFile(passwordFile).read());
    }
    String given = typed != null ? typed : password;
    return given != null ? given : System.getenv(RedisClient.PASSWORD_VARIABLE);
  }
}
