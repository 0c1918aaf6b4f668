package io.github.skywalker.examples.journey.protocol;

import io.github.skywalker.api.TlsFiles;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;

/** Recognizes the certificates of servers by the URI that they contain. */
public final class ServerCertificate {

  private static final Pattern URI = Pattern.compile("skywalker://([A-Za-z0-9-]+)/node(/\\d+)?");

  private ServerCertificate() {}

  /** Whether a certificate names servers of a static cluster, and none of a managed cluster. */
  public static boolean isOnlyStatic(X509Certificate certificate) {
    return isServer(certificate)
        && TlsFiles.uris(certificate).stream()
            .map(URI::matcher)
            .noneMatch(uri ->
                uri.matches() && uri.group(2) == null && ClusterName.parse(uri.group(1)).isEmpty());
  }

  /**
   * Whether a certificate belongs to a server. The authorities that the shell trusts also issue the
   * certificates of clients, and a client must not be able to act as a server.
   */
  public static boolean isServer(X509Certificate certificate) {
    return TlsFiles.uris(certificate).stream().anyMatch(uri -> URI.matcher(uri).matches());
  }
}
