package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.github.skywalker.api.PasswordFile;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.importer.LiveSource;
import io.github.skywalker.examples.journey.importer.Progress;
import io.github.skywalker.examples.journey.importer.SourceAccess;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a running source of {@code journey import}, and the parts of its URL. */
final class SourceFlags {

  private static final String PASSWORD_VARIABLE = "REDISCLI_AUTH";
  private static final int DEFAULT_PORT = 6379;

  /** Unlike java.net.URI, this accepts underscores in hosts, and any character in passwords. */
  private static final Pattern URL =
      Pattern.compile(
          "redis(?<tls>s?)://(?:(?<user>[^:@]*)(?::(?<password>.*))?@)?"
              + "(?<host>[\\w.-]+|\\[[^\\]]+\\])(?::(?<port>\\d{1,5}))?/?");

  @Option(
      names = "--source-pass-file",
      paramLabel = "FILE",
      description =
          "file with the password of the source in its first line; default: the password in the"
              + " URL, or the environment variable "
              + PASSWORD_VARIABLE)
  private @Nullable Path passwordFile;

  @Option(
      names = "--source-tls-ca",
      paramLabel = "FILE",
      description = "authorities of the source's certificates, in PEM; default: those of Java")
  private @Nullable Path authority;

  @Option(
      names = "--source-tls-name",
      paramLabel = "NAME",
      description = "name in the source's certificates; default: the host of each server")
  private @Nullable String certifiedName;

  @Option(
      names = "--source-tls-cert",
      paramLabel = "FILE",
      description = "certificate to present to the source, in PEM")
  private @Nullable Path certificate;

  @Option(
      names = "--source-tls-key",
      paramLabel = "FILE",
      description = "private key of that certificate, in PEM, without a password")
  private @Nullable Path key;

  static boolean isUrl(String source) {
    return source.contains("://");
  }

  /** Returns the source of a URL, without connecting to it. */
  LiveSource open(String url, Path directory, Progress progress) throws IOException {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      // The URL is not repeated, because it may contain a password.
      throw new IllegalArgumentException(
          "Expected the URL redis://[USER[:PASSWORD]@]HOST[:PORT], or rediss:// for TLS. Choose"
              + " databases with --db");
    }
    String port = Objects.requireNonNullElse(parts.group("port"), "" + DEFAULT_PORT);
    SourceAccess access =
        new SourceAccess(
            decode(parts.group("user")),
            password(decode(parts.group("password"))),
            context(!parts.group("tls").isEmpty()),
            certifiedName);
    return new LiveSource(
        Addresses.parse(parts.group("host") + ":" + port), access, directory, progress);
  }

  private static @Nullable String decode(@Nullable String part) {
    return part == null || part.isEmpty()
        ? null
        : URLDecoder.decode(
            part.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"), UTF_8);
  }

  private @Nullable String password(@Nullable String inUrl) throws IOException {
    if (passwordFile != null) {
      return new String(new PasswordFile(passwordFile).read());
    }
    return inUrl != null ? inUrl : Strings.emptyToNull(System.getenv(PASSWORD_VARIABLE));
  }

  private @Nullable SSLContext context(boolean usesTls) throws IOException {
    if (!usesTls) {
      if (Stream.of(authority, certifiedName, certificate, key).anyMatch(Objects::nonNull)) {
        throw new IllegalArgumentException(
            "The options --source-tls-... need a URL with rediss://");
      }
      return null;
    }
    if (certificate != null && key != null && authority != null) {
      return TlsFiles.read(new TlsOptions(certificate, key, authority)).context();
    }
    if (certificate != null || key != null) {
      throw new IllegalArgumentException(
          "Give --source-tls-cert together with --source-tls-key and --source-tls-ca");
    }
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    if (authority != null) {
      builder.trustManager(TlsFiles.readCertificates(authority));
    }
    return ((JdkSslContext) builder.build()).context();
  }
}
