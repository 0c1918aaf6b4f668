package io.github.skywalker.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.TlsOptions;
import java.net.URLDecoder;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the name of a client from the URIs of its certificate. */
record ClientNames(String clusterName) {

  /** Returns whether a URI is that of a client, with or without a name. */
  boolean isOfClient(String uri) {
    return uri.equals(TlsOptions.clientUri(clusterName)) || uri.startsWith(prefix());
  }

  private String prefix() {
    return TlsOptions.clientUri(clusterName) + "/";
  }

  /**
   * Returns the name; empty if there is none.
   *
   * @throws IllegalArgumentException if the name is invalid, or there are several
   */
  String nameIn(Collection<String> uris) {
    List<String> names =
        uris.stream()
            .filter(uri -> uri.startsWith(prefix()))
            .map(uri -> uri.substring(prefix().length()).replace("+", "%2B"))
            .map(name -> Catalog.checkName("the name", URLDecoder.decode(name, UTF_8)))
            .distinct()
            .toList();
    if (names.size() > 1) {
      throw new IllegalArgumentException("a certificate can have only one name");
    }
    return names.isEmpty() ? "" : names.get(0);
  }

  /** Returns the reason why a node refuses the URIs of a client; null if it accepts them. */
  @Nullable String flaw(Collection<String> uris, boolean hasPolicy) {
    if (!hasPolicy) {
      // Otherwise one node that lacks the policy would open all groups to every tenant.
      return uris.contains(TlsOptions.clientUri(clusterName))
          ? null
          : "its certificate has the name of a client, but this node has no policy for names; set"
              + " ManagedOptions.clientPolicy on all nodes";
    }
    try {
      var _ = nameIn(uris);
      return null;
    } catch (IllegalArgumentException invalid) {
      return "its certificate has no valid name of a client: " + invalid.getMessage();
    }
  }
}
