package io.github.skywalker.examples.saber.config;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import io.github.skywalker.api.TlsProvider;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.common.ZKConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS by the settings {@code ssl.*} or {@code ssl.quorum.*}. ZooKeeper's own classes read the
 * stores, and check the certificates and host names. Thread: any.
 */
public final class KeyStores implements TlsProvider {

  private static final Logger LOG = LoggerFactory.getLogger(KeyStores.class);
  private static final Splitter LIST = Splitter.on(',').trimResults().omitEmptyStrings();

  private static final String CLIENT_PREFIX = "ssl.";
  private static final String KEY_STORE = "keyStore.location";
  private static final String TRUST_STORE = "trustStore.location";

  /** The settings that ZooKeeper's classes interpret. */
  private static final List<String> PASSED_ON =
      List.of(
          KEY_STORE,
          "keyStore.password",
          "keyStore.passwordPath",
          "keyStore.type",
          TRUST_STORE,
          "trustStore.password",
          "trustStore.passwordPath",
          "trustStore.type",
          "protocol",
          "context.supplier.class",
          "hostnameVerification",
          "clientHostnameVerification",
          "allowReverseDnsLookup",
          "crl",
          "ocsp");

  private static final Map<String, Consumer<SSLEngine>> CLIENT_AUTH =
      Map.of(
          "need", engine -> engine.setNeedClientAuth(true),
          "want", engine -> engine.setWantClientAuth(true),
          "none", engine -> engine.setNeedClientAuth(false));

  private final String prefix;
  private final Supplier<X509Util> reader;
  private final ZKConfig config = new ZKConfig();
  private final List<File> stores;
  private final String[] protocols;
  private final String[] cipherSuites;
  private final Consumer<SSLEngine> clientAuth;

  // Guarded by this.
  private SSLContext context;
  private List<Long> modified;

  private KeyStores(ConfigFile file, String prefix, Supplier<X509Util> reader) throws IOException {
    this.prefix = prefix;
    this.reader = reader;
    for (String key : PASSED_ON) {
      String value = file.text(prefix + key, "");
      if (!value.isEmpty()) {
        config.setProperty("zookeeper." + prefix + key, value);
      }
    }
    // ZooKeeper's classes check no host names in FIPS mode, which is their default.
    config.setProperty(X509Util.FIPS_MODE_PROPERTY, "false");
    stores =
        Stream.of(KEY_STORE, TRUST_STORE)
            .map(key -> new File(file.text(prefix + key, "")))
            .toList();
    protocols = list(file.text(prefix + "enabledProtocols", defaultProtocols(file)));
    cipherSuites = list(file.text(prefix + "ciphersuites", ""));
    String wanted = file.text(prefix + "clientAuth", "need");
    Consumer<SSLEngine> known = CLIENT_AUTH.get(wanted.toLowerCase(Locale.ROOT));
    if (known == null) {
      throw new IllegalArgumentException(
          prefix + "clientAuth must be need, want or none; got \"" + wanted + "\"");
    }
    clientAuth = known;
    modified = modificationTimes();
    context = read();
  }

  /**
   * Reads the stores for clients.
   *
   * @param user the setting that needs them
   */
  static KeyStores forClients(ConfigFile file, String user) throws IOException {
    return open(file, user, CLIENT_PREFIX, ClientX509Util::new);
  }

  /** Whether the file names a key for the connections of clients. */
  static boolean hasKeyForClients(ConfigFile file) {
    return hasKey(file, CLIENT_PREFIX);
  }

  private static boolean hasKey(ConfigFile file, String prefix) {
    return !file.text(prefix + KEY_STORE, "").isEmpty()
        || !file.text(prefix + "context.supplier.class", "").isEmpty();
  }

  /** Reads the stores of {@code sslQuorum}. */
  static KeyStores forServers(ConfigFile file) throws IOException {
    return open(file, "sslQuorum", "ssl.quorum.", QuorumX509Util::new);
  }

  private static KeyStores open(
      ConfigFile file, String user, String prefix, Supplier<X509Util> reader) throws IOException {
    if (!hasKey(file, prefix)) {
      throw new IllegalArgumentException(user + " needs the setting " + prefix + KEY_STORE);
    }
    if (file.text(prefix + TRUST_STORE, "").isEmpty()) {
      file.warn(
          "Without "
              + prefix
              + TRUST_STORE
              + ", "
              + user
              + " trusts all authorities that the JDK trusts.");
    }
    KeyStores stores = new KeyStores(file, prefix, reader);
    try {
      stores.engine(false, InetSocketAddress.createUnresolved("localhost", 0));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "Correct "
              + prefix
              + "enabledProtocols or "
              + prefix
              + "ciphersuites: "
              + unknown.getMessage(),
          unknown);
    }
    return stores;
  }

  private String defaultProtocols(ConfigFile file) {
    String newest = file.text(prefix + "protocol", "TLSv1.3");
    return newest.matches("TLS(v1\\.3)?") ? "TLSv1.3,TLSv1.2" : newest;
  }

  private static String[] list(String text) {
    return LIST.splitToList(text).toArray(String[]::new);
  }

  private List<Long> modificationTimes() {
    return stores.stream().map(File::lastModified).toList();
  }

  private SSLContext read() throws IOException {
    try (X509Util util = reader.get()) {
      return util.createSSLContext(config);
    } catch (X509Exception | RuntimeException failure) {
      throw new IOException(
          "Cannot use the stores "
              + stores
              + ": "
              + Throwables.getRootCause(failure)
              + ". Check their locations, passwords and types in the settings "
              + prefix
              + "*",
          failure);
    }
  }

  /** Returns the context, after reading the stores again if one of them has changed. */
  private synchronized SSLContext context() {
    List<Long> now = modificationTimes();
    if (!now.equals(modified)) {
      modified = now;
      try {
        context = read();
        LOG.info("New connections use the changed stores {}", stores);
      } catch (IOException invalid) {
        LOG.warn("{}. The previous contents stay in use.", invalid.getMessage());
      }
    }
    return context;
  }

  @Override
  public SSLEngine engine(boolean isClient, InetSocketAddress peer) {
    SSLEngine engine = context().createSSLEngine(peer.getHostString(), peer.getPort());
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(protocols);
    if (cipherSuites.length > 0) {
      engine.setEnabledCipherSuites(cipherSuites);
    }
    if (!isClient) {
      clientAuth.accept(engine);
    }
    return engine;
  }
}
