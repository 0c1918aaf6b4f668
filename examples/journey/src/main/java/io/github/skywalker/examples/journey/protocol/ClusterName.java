package io.github.skywalker.examples.journey.protocol;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name by which the nodes of a cluster recognize each other. It contains the number of groups.
 * Therefore nodes with different numbers of groups refuse each other, and a node refuses a data
 * directory that was created with another number. Otherwise nodes would look for a key in different
 * groups.
 *
 * @param groups the number of groups that share the keys
 * @param name the name that the user has given to the cluster; may be empty
 */
public record ClusterName(int groups, String name) {

  /** The default number of groups with {@code --redirect}, and always up to version 0.2.0. */
  public static final int SHARDS = 3;

  private static final Pattern PATTERN =
      Pattern.compile("journey-(\\d{1,9})-groups(?:-([A-Za-z0-9-]{1,100}))?");

  /** Checks the name. The message names the option of the command line. */
  public ClusterName {
    if (!isSuffix(name)) {
      throw new IllegalArgumentException(
          "--cluster must have at most 100 letters, digits and dashes; got " + name);
    }
  }

  /** Whether a text can be the {@link #name}. */
  public static boolean isSuffix(String text) {
    return text.matches("[A-Za-z0-9-]{0,100}");
  }

  /** Parses the result of {@link #toString}; empty if the text has another format. */
  public static Optional<ClusterName> parse(String text) {
    Matcher parts = PATTERN.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String name = parts.group(2) == null ? "" : parts.group(2);
    return Optional.of(new ClusterName(Integer.parseInt(parts.group(1)), name));
  }

  /** Whether the option {@code --cluster} of a server with {@code --join} allows this name. */
  public boolean fits(String option) {
    return option.isEmpty() || option.equals(name) || option.equals(toString());
  }

  /**
   * Returns the name of this cluster in a node's certificate. A certificate for the default name of
   * version 0.2.0 is valid for any number of groups.
   */
  public ClusterName in(X509Certificate certificate) {
    ClusterName former = new ClusterName(SHARDS, name);
    return !isIn(certificate) && former.isIn(certificate) ? former : this;
  }

  private boolean isIn(X509Certificate certificate) {
    String nodes = TlsOptions.nodeUri(toString());
    return TlsFiles.uris(certificate).stream().anyMatch(uri -> uri.startsWith(nodes));
  }

  @Override
  public String toString() {
    return "journey-" + groups + "-groups" + (name.isEmpty() ? "" : "-" + name);
  }
}
