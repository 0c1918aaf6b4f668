package io.github.skywalker.util;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A folder like that of a node from {@code skywalker certificates}, for tests of modules without
 * that command. The certificate is its own authority, and also serves clients.
 */
public record SelfSigned(Path folder, KeyStore store) {
  public static final String ADMIN_TOKEN = "admin-0123456789";
  public static final String READ_TOKEN = "reader-0123456789";

  private static final String ALIAS = "node";
  private static final String PASSWORD = "password";

  /** Writes the folder. The certificate is valid for HTTPS at these IP addresses. */
  public static SelfSigned write(Path folder, String cluster, String... addresses)
      throws IOException, InterruptedException {
    Path file = Files.createDirectories(folder).resolve("store.p12");
    StringBuilder names =
        new StringBuilder(
            "san=uri:skywalker://%s/node,uri:skywalker://%1$s/client".formatted(cluster));
    for (String address : addresses) {
      names.append(",ip:").append(address);
    }
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "EC",
                "-alias",
                ALIAS,
                "-dname",
                "CN=" + cluster,
                "-ext",
                "bc:c",
                "-ext",
                names.toString(),
                "-validity",
                "365",
                "-keystore",
                file.toString(),
                "-storepass",
                PASSWORD)
            .redirectErrorStream(true)
            .start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool has failed: " + output);
    }
    try {
      KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
      String certificate = pem("CERTIFICATE", store.getCertificate(ALIAS).getEncoded());
      Files.writeString(folder.resolve("cert.pem"), certificate);
      Files.writeString(folder.resolve("ca.pem"), certificate);
      Files.writeString(
          folder.resolve("key.pem"),
          pem("PRIVATE KEY", store.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
      Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
      Files.writeString(folder.resolve("read-token"), READ_TOKEN);
      return new SelfSigned(folder, store);
    } catch (GeneralSecurityException failed) {
      throw new IOException(failed);
    }
  }

  private static String pem(String kind, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
        .formatted(kind, Base64.getMimeEncoder().encodeToString(content));
  }

  /** Returns a client that trusts only this certificate. */
  public HttpClient https() throws IOException {
    try {
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return HttpClient.newBuilder().sslContext(context).build();
    } catch (GeneralSecurityException failed) {
      throw new IOException(failed);
    }
  }
}
