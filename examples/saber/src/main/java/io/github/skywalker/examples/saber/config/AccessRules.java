package io.github.skywalker.examples.saber.config;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings that decide how clients authenticate, and what they may do.
 *
 * @param schemes the authentication schemes that this server knows
 * @param requiredSchemes a client needs an identity of one of these; empty if it needs none
 * @param digestAlgorithm the hash function of the scheme digest
 * @param superDigest the digest identity with all permissions; empty for none
 * @param saslPasswords the password of each SASL user; empty if this server has no SASL
 * @param saslSuperUsers the SASL users with all permissions
 * @param x509SuperUser the subject of the certificates with all permissions; empty for none
 * @param keepsFailedSaslClients whether a client with a wrong SASL password stays connected
 * @param skipsAcls whether each client has all permissions
 * @param words the enabled four-letter words; {@code *} stands for all
 * @param publicWords the words and HTTP commands for other computers without a certificate
 */
public record AccessRules(
    Set<String> schemes,
    Set<String> requiredSchemes,
    String digestAlgorithm,
    String superDigest,
    Optional<Map<String, String>> saslPasswords,
    Set<String> saslSuperUsers,
    String x509SuperUser,
    boolean keepsFailedSaslClients,
    boolean skipsAcls,
    Set<String> words,
    Set<String> publicWords) {

  private static final Splitter LIST = Splitter.on(',').trimResults().omitEmptyStrings();

  /** These words show no paths, and change nothing. */
  private static final String DEFAULT_WORDS = "ruok,srvr,stat,mntr,cons,isro,conf,envi";

  /** These words show no clients and no settings. */
  private static final String PROBES = "ruok,srvr,isro";

  private static final String PROVIDERS = "org.apache.zookeeper.server.auth.";
  private static final Map<String, String> SCHEME_OF_PROVIDER =
      Map.of(
          PROVIDERS + "IPAuthenticationProvider", "ip",
          PROVIDERS + "DigestAuthenticationProvider", "digest",
          PROVIDERS + "SASLAuthenticationProvider", "sasl",
          PROVIDERS + "X509AuthenticationProvider", "x509");

  static AccessRules of(ConfigFile file, boolean hasClientTls) throws IOException {
    Optional<Map<String, String>> saslPasswords = JaasFile.passwords(file);
    Set<String> schemes = providedSchemes(file);
    if (saslPasswords.isPresent()) {
      schemes.add("sasl");
    }
    if (hasClientTls) {
      schemes.add("x509");
    }
    Set<String> required = requiredSchemes(file, schemes);
    return new AccessRules(
        schemes,
        required,
        digestAlgorithm(file),
        file.text("DigestAuthenticationProvider.superDigest", ""),
        saslPasswords,
        Set.copyOf(file.withPrefix("superUser").values()),
        file.text("X509AuthenticationProvider.superUser", ""),
        file.flag("allowSaslFailedClients") && !required.contains("sasl"),
        skipsAcls(file),
        words(file, DEFAULT_WORDS),
        words(file, PROBES));
  }

  private static Set<String> providedSchemes(ConfigFile file) {
    Set<String> schemes = new TreeSet<>(Set.of("ip"));
    if (file.flag("DigestAuthenticationProvider.enabled", true)) {
      schemes.add("digest");
    }
    file.withPrefix("authProvider.")
        .forEach((key, provider) -> {
          String scheme = SCHEME_OF_PROVIDER.get(provider);
          if (scheme == null) {
            throw Protections.unsupported(
                key + "=" + provider, "saber has the schemes digest, ip, sasl and x509");
          }
          schemes.add(scheme);
        });
    String ofCertificates = file.text("ssl.authProvider", "x509");
    if (!ofCertificates.equals("x509")) {
      throw Protections.unsupported(
          "ssl.authProvider=" + ofCertificates, "certificates give identities of the scheme x509");
    }
    return schemes;
  }

  private static Set<String> requiredSchemes(ConfigFile file, Set<String> known) {
    Set<String> required;
    if (file.flag("sessionRequireClientSASLAuth")) {
      required = Set.of("sasl");
    } else if (file.flag("enforce.auth.enabled")) {
      required = ImmutableSet.copyOf(LIST.split(file.text("enforce.auth.schemes", "")));
    } else {
      return Set.of();
    }
    if (required.isEmpty() || !known.containsAll(required)) {
      throw new IllegalArgumentException(
          "Authentication is enforced with the schemes "
              + required
              + ", but this server has "
              + known
              + ". Name some of these in enforce.auth.schemes. The scheme sasl needs"
              + " java.security.auth.login.config, and x509 needs secureClientPort or"
              + " client.portUnification");
    }
    return required;
  }

  private static String digestAlgorithm(ConfigFile file) {
    String key = "DigestAuthenticationProvider.digestAlg";
    String name = file.text(key, "SHA1");
    try {
      return MessageDigest.getInstance(name).getAlgorithm();
    } catch (NoSuchAlgorithmException unknown) {
      throw new IllegalArgumentException(
          key + " must be a hash function, such as SHA1 or SHA-256; got \"" + name + "\"", unknown);
    }
  }

  private static boolean skipsAcls(ConfigFile file) {
    String text = file.text("skipACL", "no");
    if (text.equals("yes")) {
      file.warn("skipACL=yes gives each client of this server all permissions.");
    } else if (!text.matches("(?i)no|false")) {
      file.warn("skipACL=" + text + " has no effect, as in ZooKeeper. Only \"yes\" skips ACLs.");
    }
    return text.equals("yes");
  }

  private static Set<String> words(ConfigFile file, String otherwise) {
    ImmutableSet.Builder<String> words = ImmutableSet.builder();
    words.addAll(LIST.split(file.text("4lw.commands.whitelist", otherwise)));
    // ZooKeeper's start script needs srvr, and read-only clients need isro.
    words.add("srvr");
    if (file.flag(Settings.READ_ONLY_MODE)) {
      words.add("isro");
    }
    return words.build();
  }

  public boolean allowsWord(String word) {
    return words.contains(word) || words.contains("*");
  }

  /** Whether a caller on another computer may use a word without a certificate. */
  public boolean isPublic(String word) {
    return publicWords.contains(word) || publicWords.contains("*");
  }

  /** Whether each client must prove a secret. Each client can get an identity of digest or ip. */
  public boolean requiresSecret() {
    return !requiredSchemes.isEmpty() && Set.of("sasl", "x509").containsAll(requiredSchemes);
  }

  /** Leaves out the passwords. */
  @Override
  public String toString() {
    return "schemes " + schemes + ", required " + requiredSchemes;
  }
}
