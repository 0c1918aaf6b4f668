package io.github.skywalker.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The contents of the files of {@link TlsOptions}, as of the last successful read.
 *
 * <p>A node checks its files every few seconds, and uses new ones for new connections. It closes
 * each open connection that fails {@link #checkPeer}, or whose certificate {@link #isReplaced}. An
 * application can use this class in the same way for ports of its own. Thread: any.
 *
 * <p>This class needs {@code org.bouncycastle:bcpkix-jdk18on}, which the node and the client bring.
 */
public final class TlsFiles {

  /** The only version of TLS that is used. */
  public static final String PROTOCOL = "TLSv1.3";

  /** The name that the JDK gives to the key exchange of TLS 1.3. */
  private static final String KEY_EXCHANGE = "UNKNOWN";

  /** The password of key stores that exist only in memory. */
  private static final char[] NO_PASSWORD = {};

  /** The earliest warning before a certificate expires. */
  private static final Duration WARNING_PERIOD = Duration.ofDays(30);

  private final TlsOptions options;
  private volatile Material material;

  /**
   * The keys and certificates that were read.
   *
   * @param texts the contents of the three files, to detect changes
   */
  private record Material(
      List<String> texts,
      X509Certificate own,
      X509Certificate firstToExpire,
      X509TrustManager trust,
      SSLContext context) {}

  private TlsFiles(TlsOptions options) throws IOException {
    this.options = options;
    this.material = material(texts());
  }

  /**
   * Reads the files.
   *
   * @throws IOException if a file is missing or invalid, or the key does not belong to the
   *     certificate; the message names the file
   */
  public static TlsFiles read(TlsOptions options) throws IOException {
    return new TlsFiles(options);
  }

  /**
   * Reads the files again, and uses their contents if they have changed. Blocks during the read.
   *
   * @return whether the files had changed
   * @throws IOException as {@link #read}. The previous contents then stay in use, and the next call
   *     tries again, so the files can be replaced one after the other.
   */
  public synchronized boolean refresh() throws IOException {
    List<String> now = texts();
    if (now.equals(material.texts)) {
      return false;
    }
    material = material(now);
    return true;
  }

  /** The program's own certificate. */
  public X509Certificate certificate() {
    return material.own;
  }

  /** The time at which the own certificate expires, or one of its issuers if that is earlier. */
  public Instant expiry() {
    return material.firstToExpire.getNotAfter().toInstant();
  }

  /**
   * Returns a warning from 30 days before the {@link #expiry} on. For a certificate that is valid
   * for less than 120 days, it begins with the last quarter of that time.
   */
  public Optional<String> expiryWarning(Instant now) {
    Material present = material;
    X509Certificate first = present.firstToExpire;
    Instant end = first.getNotAfter().toInstant();
    Duration quarter = Duration.between(first.getNotBefore().toInstant(), end).dividedBy(4);
    if (now.isBefore(end.minus(quarter.compareTo(WARNING_PERIOD) < 0 ? quarter : WARNING_PERIOD))) {
      return Optional.empty();
    }
    String issuer =
        first.equals(present.own)
            ? ""
            : "the issuer \"" + first.getSubjectX500Principal() + "\" of ";
    return Optional.of(
        issuer
            + "the certificate "
            + options.certificate()
            + (now.isAfter(end) ? " has expired at " : " expires at ")
            + end
            + ". From that time on, it has no connections. Renew it; changed files are used without"
            + " a restart");
  }

  /**
   * Returns the certificate that limits the validity of a chain. An authority may be listed several
   * times, as when it is renewed; its last certificate counts.
   */
  private static X509Certificate firstToExpire(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
    List<X509Certificate> path = new ArrayList<>();
    for (X509Certificate each : chain) {
      path.add(each);
      Optional<X509Certificate> authority =
          authorities.stream().filter(issuer -> isIssuedBy(each, issuer)).max(byEnd);
      if (authority.isPresent()) {
        path.add(authority.get());
        break;
      }
    }
    return Collections.min(path, byEnd);
  }

  /**
   * The TLS context with the keys and certificates, for sockets of the JDK. These sockets also
   * accept protocols older than {@link #PROTOCOL}, unless they are configured otherwise.
   */
  public SSLContext context() {
    return material.context;
  }

  /**
   * Creates the TLS engine for a new connection. Both ends must present a certificate.
   *
   * @param client whether this program has opened the connection
   */
  public SSLEngine engine(boolean client) {
    SSLEngine engine = material.context.createSSLEngine();
    engine.setUseClientMode(client);
    engine.setNeedClientAuth(!client);
    engine.setEnabledProtocols(new String[] {PROTOCOL});
    return engine;
  }

  /** Whether this program has presented another certificate on a connection than it has now. */
  public boolean isReplaced(SSLEngine connection) {
    Certificate[] presented = connection.getSession().getLocalCertificates();
    return presented != null && !presented[0].equals(material.own);
  }

  /**
   * Checks the certificate of the other end of a connection as a handshake would check it now.
   *
   * @throws CertificateException if it has expired, or is revoked or not trusted by the present
   *     files
   * @throws SSLPeerUnverifiedException if the other end has presented none
   */
  public void checkPeer(SSLEngine connection)
      throws CertificateException, SSLPeerUnverifiedException {
    Certificate[] presented = connection.getSession().getPeerCertificates();
    X509Certificate[] chain = Arrays.copyOf(presented, presented.length, X509Certificate[].class);
    chain[0].checkValidity(); // The trust manager does not check one that is among the authorities.
    if (connection.getUseClientMode()) {
      material.trust.checkServerTrusted(chain, KEY_EXCHANGE);
    } else {
      material.trust.checkClientTrusted(chain, KEY_EXCHANGE);
    }
  }

  /**
   * Returns the URIs among the subject alternative names of a certificate; empty if it has none.
   */
  public static List<String> uris(X509Certificate certificate) {
    List<String> uris = new ArrayList<>();
    try {
      var names = certificate.getSubjectAlternativeNames();
      if (names != null) {
        for (List<?> name : names) {
          if (name.get(0).equals(URI_NAME)) {
            uris.add(String.valueOf(name.get(1)));
          }
        }
      }
    } catch (GeneralSecurityException unreadable) {
      return List.of();
    }
    return Collections.unmodifiableList(uris);
  }

  /** The type of URIs among the subject alternative names: RFC 5280, 4.2.1.6. */
  private static final Integer URI_NAME = 6;

  private List<String> texts() throws IOException {
    return List.of(text(options.certificate()), text(options.key()), text(options.authority()));
  }

  private static String text(Path file) throws IOException {
    return PemFile.textOf(requireRegular(file));
  }

  /** Refuses a pipe, because it cannot be read again. */
  static Path requireRegular(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("There is no file " + file);
    }
    return file;
  }

  /**
   * Reads the certificates in one file, for a client that needs only authorities.
   *
   * @throws IOException if the file has none; the message names the file and the cause
   */
  public static List<X509Certificate> readCertificates(Path file) throws IOException {
    return PemFile.of(file, PemFile.textOf(file)).certificates();
  }

  /**
   * Returns the context for a client without a certificate of its own, such as a caller of the
   * admin port. It trusts the authorities in a file, and refuses the certificates that it revokes.
   *
   * @throws IOException if the file cannot be used; the message names it
   */
  public static SSLContext trusting(Path authorities) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      PemFile file = PemFile.of(authorities, PemFile.textOf(authorities));
      context.init(null, trust(file).getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new IOException(
          "The certificates in " + authorities + " cannot be used: " + unusable.getMessage(),
          unusable);
    }
  }

  private static TrustManagerFactory trust(PemFile authorities)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = emptyStore();
    for (X509Certificate each : authorities.certificates()) {
      trusted.setCertificateEntry("authority-" + trusted.size(), each);
    }
    PKIXBuilderParameters rules = new PKIXBuilderParameters(trusted, null);
    // As by default, the JDK asks the authorities about revocations only if this property is set.
    rules.setRevocationEnabled(Boolean.getBoolean("com.sun.net.ssl.checkRevocation"));
    rules.addCertPathChecker(new Revocations(authorities.revocations()));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(new CertPathTrustManagerParameters(rules));
    return trust;
  }

  private Material material(List<String> texts) throws IOException {
    List<X509Certificate> chain =
        chain(PemFile.of(options.certificate(), texts.get(0)).certificates());
    X509Certificate own = chain.get(0);
    PrivateKey key =
        PemFile.of(options.key(), texts.get(1))
            .privateKey(own.getPublicKey(), options.keyPassword());
    PemFile authorityFile = PemFile.of(options.authority(), texts.get(2));
    List<X509Certificate> authorities = authorityFile.certificates();
    checkPair(own, key);
    try {
      KeyStore mine = emptyStore();
      mine.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(mine, NO_PASSWORD);
      TrustManagerFactory trust = trust(authorityFile);
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return new Material(
          texts,
          own,
          firstToExpire(chain, authorities),
          (X509TrustManager) trust.getTrustManagers()[0],
          context);
    } catch (GeneralSecurityException failure) {
      throw new IOException(
          "The files " + options + " cannot be used for TLS: " + failure.getMessage(), failure);
    }
  }

  /**
   * Returns the first certificate, followed by those of its issuers. The other certificates in the
   * file may be in any order, and may include unrelated ones.
   */
  private static List<X509Certificate> chain(List<X509Certificate> found) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(found.get(0));
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          found.stream()
              .filter(each -> !chain.contains(each) && isIssuedBy(last, each))
              .findFirst();
    }
    return chain;
  }

  private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, NO_PASSWORD);
    return store;
  }

  /**
   * Checks that the key belongs to the certificate. Without this check, the first connection would
   * fail with an error that does not name the cause.
   */
  private void checkPair(X509Certificate own, PrivateKey key) throws IOException {
    boolean pair;
    try {
      byte[] probe = {1, 2, 3};
      Signature signature = Signature.getInstance(signatureOf(key.getAlgorithm()));
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(own.getPublicKey());
      signature.update(probe);
      pair = signature.verify(signed);
    } catch (GeneralSecurityException otherAlgorithm) {
      pair = false;
    }
    if (!pair) {
      throw new IOException(
          options.key() + " is not the key of the first certificate in " + options.certificate());
    }
  }

  private static String signatureOf(String algorithm) {
    return switch (algorithm) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> "EdDSA";
    };
  }
}
