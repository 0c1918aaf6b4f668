package io.github.skywalker.examples.kubernetes;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Locale;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/** One probe of a container, with its period, timeout and threshold. Thread: that of its pod. */
final class Probe {
  private final Json container;
  private final Json settings;
  private final String address;
  private Instant next = Instant.MIN;
  private int failures;
  private boolean hasSucceeded;

  Probe(Json container, String kind, String address) {
    this.container = container;
    this.settings = container.at(kind);
    this.address = address;
  }

  void runIfDue() {
    if (isMissing() || Instant.now().isBefore(next)) {
      return;
    }
    next = Instant.now().plusSeconds(settings.number("periodSeconds"));
    boolean succeeds = succeeds(settings.number("timeoutSeconds") * 1000);
    hasSucceeded |= succeeds;
    failures = succeeds ? 0 : failures + 1;
  }

  boolean isPassing() {
    return isMissing() || (hasSucceeded && !hasFailed());
  }

  boolean hasFailed() {
    return !isMissing() && failures >= settings.number("failureThreshold");
  }

  private boolean isMissing() {
    return settings.element().isJsonNull();
  }

  private boolean succeeds(int millis) {
    try {
      if (settings.has("tcpSocket")) {
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress(address, port("tcpSocket")), millis);
          return true;
        }
      }
      URI uri =
          URI.create(
              settings.text("httpGet.scheme").toLowerCase(Locale.ROOT)
                  + "://"
                  + address
                  + ":"
                  + port("httpGet")
                  + settings.text("httpGet.path"));
      HttpURLConnection call = open(uri);
      try {
        call.setConnectTimeout(millis);
        call.setReadTimeout(millis);
        return call.getResponseCode() < 400;
      } finally {
        call.disconnect();
      }
    } catch (IOException unanswered) {
      return false;
    }
  }

  /** Like a kubelet, checks no certificate. */
  static HttpURLConnection open(URI uri) throws IOException {
    HttpURLConnection call = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    if (call instanceof HttpsURLConnection secure) {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        secure.setSSLSocketFactory(context.getSocketFactory());
      } catch (GeneralSecurityException unusable) {
        throw new AssertionError(unusable);
      }
    }
    return call;
  }

  private int port(String action) {
    String port = settings.text(action + ".port");
    return container.list("ports").stream()
        .filter(each -> each.text("name").equals(port))
        .map(each -> each.number("containerPort"))
        .findFirst()
        .orElseGet(() -> Integer.parseInt(port));
  }
}
