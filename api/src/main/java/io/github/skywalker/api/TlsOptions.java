package io.github.skywalker.api;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificate and key files that a program uses for TLS, in PEM format. The files can be
 * replaced while the program runs, in any order: see {@link TlsFiles}. Two or all three can be the
 * same file.
 *
 * <p>A certificate must have a URI among its subject alternative names. All nodes of a managed
 * cluster can share {@link #nodeUri(String)}, and a client needs {@link #clientUri(String)}. A node
 * with static groups needs {@link #nodeUri(String, int)} with its own id, so its key can be used to
 * impersonate only that node. If a certificate is restricted to certain extended key usages, that
 * of a node needs both {@code serverAuth} and {@code clientAuth}.
 *
 * <p>An encrypted key must be in PKCS #8; {@code openssl pkcs8 -topk8 -in FILE -out NEW-FILE}
 * converts others. Save the files and the password in UTF-8. A byte order mark and the line ends of
 * Windows do no harm.
 *
 * @param certificate the program's own certificate, followed by the certificates of intermediate
 *     authorities, if any
 * @param key the private key of the first certificate: RSA, EC or EdDSA, in PKCS #8, PKCS #1 or SEC
 *     1. Only the program should be able to read this file.
 * @param authority the certificates of the trusted authorities, which issue the certificates of the
 *     other programs. The trusted authorities of the system and the JDK are not used. The file may
 *     also contain lists of revoked certificates ({@code BEGIN X509 CRL}).
 * @param keyPassword the source of the password for an encrypted key (PKCS #8, {@code BEGIN
 *     ENCRYPTED PRIVATE KEY}). Default: empty. It is not used if the key is not encrypted.
 * @param certifiedId returns the id that the certificate of a node must name. Default: the id of
 *     the node. A program that gives a server a new node id after the loss of its disk can map all
 *     these ids to one. The function must be the same on all nodes.
 */
public record TlsOptions(
    Path certificate,
    Path key,
    Path authority,
    Optional<KeyPassword> keyPassword,
    IntUnaryOperator certifiedId) {

  private static final IntUnaryOperator NODE_ID = IntUnaryOperator.identity();
  private static final Pattern URI =
      Pattern.compile("skywalker://((?:[\\w.-]|%\\p{XDigit}{2})++)/.+");

  /** The source of a password; for a file, use {@link PasswordFile}. */
  @FunctionalInterface
  public interface KeyPassword {

    /**
     * Returns the password. Called each time the files are read, so it may change together with the
     * key.
     *
     * @throws IOException if the password cannot be read; the message should name its source
     */
    char[] read() throws IOException;
  }

  /**
   * Checks that all three paths are given. It does not read the files.
   *
   * @throws NullPointerException if one of them is null
   */
  public TlsOptions {
    Objects.requireNonNull(certificate, "TlsOptions.certificate");
    Objects.requireNonNull(key, "TlsOptions.key");
    Objects.requireNonNull(authority, "TlsOptions.authority");
    Objects.requireNonNull(keyPassword, "TlsOptions.keyPassword");
    Objects.requireNonNull(certifiedId, "TlsOptions.certifiedId");
  }

  /**
   * Creates options for a key without a password.
   *
   * @throws NullPointerException if a path is null
   */
  public TlsOptions(Path certificate, Path key, Path authority) {
    this(certificate, key, authority, Optional.empty(), NODE_ID);
  }

  /**
   * Returns the files in the folder of one node or client, as {@code skywalker certificates}
   * creates it: {@code cert.pem}, {@code key.pem} and {@code ca.pem}. It does not read them.
   */
  public static TlsOptions inFolder(Path folder) {
    return new TlsOptions(
        folder.resolve("cert.pem"), folder.resolve("key.pem"), folder.resolve("ca.pem"));
  }

  /** Returns a copy with this source of the password for the key. */
  public TlsOptions withKeyPassword(KeyPassword password) {
    return new TlsOptions(certificate, key, authority, Optional.of(password), certifiedId);
  }

  /** Returns a copy with this {@link #certifiedId}. */
  public TlsOptions withCertifiedId(IntUnaryOperator ofNode) {
    return new TlsOptions(certificate, key, authority, keyPassword, ofNode);
  }

  /**
   * Reads the name of the cluster from the URIs of the certificate.
   *
   * @return empty if they name no cluster, or several
   * @throws IOException if the file has no certificate
   */
  public Optional<String> clusterName() throws IOException {
    List<String> names =
        TlsFiles.uris(TlsFiles.readCertificates(TlsFiles.requireRegular(certificate)).get(0))
            .stream()
            .map(URI::matcher)
            .filter(Matcher::matches)
            .map(uri -> URLDecoder.decode(uri.group(1), StandardCharsets.UTF_8))
            .distinct()
            .toList();
    return names.size() == 1 ? Optional.of(names.get(0)) : Optional.empty();
  }

  /**
   * Returns the URI that the certificate of a node must contain.
   *
   * @param clusterName the name of the cluster. Characters other than letters, digits and {@code
   *     -_.} are percent-encoded, for example a space as {@code %20}.
   * @param nodeId the id of the node
   * @return for example {@code skywalker://orders/node/3}
   */
  public static String nodeUri(String clusterName, int nodeId) {
    return nodeUri(clusterName) + "/" + nodeId;
  }

  /**
   * Returns the URI of a certificate that any node of a managed cluster can use.
   *
   * @return for example {@code skywalker://orders/node}
   */
  public static String nodeUri(String clusterName) {
    return clusterUri(clusterName) + "/node";
  }

  /**
   * Returns the URI that the certificate of a client must contain.
   *
   * @return for example {@code skywalker://orders/client}
   */
  public static String clientUri(String clusterName) {
    return clusterUri(clusterName) + "/client";
  }

  /**
   * Returns the URI for the certificate of a client with a name, which a {@link ClientPolicy}
   * receives. The name is encoded like that of the cluster.
   *
   * @return for example {@code skywalker://orders/client/tenant-7}
   * @throws IllegalArgumentException if the name is not valid for {@link Catalog#checkName}
   */
  public static String clientUri(String clusterName, String clientName) {
    return clientUri(clusterName)
        + "/"
        + encode(Catalog.checkName("the name of a client", clientName));
  }

  private static String clusterUri(String clusterName) {
    return "skywalker://" + encode(clusterName);
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20").replace("*", "%2A");
  }
}
