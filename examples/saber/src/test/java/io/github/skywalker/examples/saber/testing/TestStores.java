package io.github.skywalker.examples.saber.testing;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import org.apache.zookeeper.common.X509Util;

/** Key stores as ZooKeeper's users have them. The certificate names localhost, and no node. */
public final class TestStores {

  private static final String PASSWORD = "changeit";

  private TestStores() {}

  /**
   * Writes the stores for a new certificate, and returns their settings.
   *
   * @param type JKS, PKCS12 or PEM
   */
  public static String settings(String prefix, TestAuthority authority, Path directory, String type)
      throws Exception {
    TlsOptions pem = authority.issue(directory, List.of());
    Path keys = directory.resolve("keys");
    Files.writeString(keys, Files.readString(pem.key()) + Files.readString(pem.certificate()));
    Path trust = pem.authority();
    String password = "";
    if (!type.equals("PEM")) {
      password = PASSWORD;
      KeyStore own = X509Util.loadKeyStore(keys.toString(), "", "PEM");
      String alias = own.aliases().nextElement();
      KeyStore store = empty(type);
      store.setKeyEntry(
          "own",
          own.getKey(alias, new char[0]),
          PASSWORD.toCharArray(),
          own.getCertificateChain(alias));
      write(store, keys);
      KeyStore issuers = X509Util.loadTrustStore(trust.toString(), "", "PEM");
      store = empty(type);
      store.setCertificateEntry("issuer", issuers.getCertificate(issuers.aliases().nextElement()));
      trust = directory.resolve("trust");
      write(store, trust);
    }
    return store(prefix + "keyStore", keys, type, password)
        + store(prefix + "trustStore", trust, type, password);
  }

  private static String store(String name, Path file, String type, String password) {
    return "%1$s.location=%2$s%n%1$s.type=%3$s%n%1$s.password=%4$s%n"
        .formatted(name, file, type, password);
  }

  private static KeyStore empty(String type) throws Exception {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    return store;
  }

  private static void write(KeyStore store, Path file) throws Exception {
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
  }
}
