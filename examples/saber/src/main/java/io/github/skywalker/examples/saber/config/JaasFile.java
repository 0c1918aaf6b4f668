package io.github.skywalker.examples.saber.config;

import com.google.common.base.Utf8;
import io.github.skywalker.api.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/** Reads the SASL users from the section of a JAAS file that ZooKeeper's server uses. */
final class JaasFile {

  static final String KEY = "java.security.auth.login.config";

  private static final String USER = "user_";

  private JaasFile() {}

  /** Returns the password of each user; empty if the settings ask for no SASL. */
  static Optional<Map<String, String>> passwords(ConfigFile settings) throws IOException {
    String location = settings.text(KEY, "");
    String named = settings.text("sasl.serverconfig", "");
    String section = named.isEmpty() ? "Server" : named;
    if (location.isEmpty() && named.isEmpty()) {
      return Optional.empty();
    }
    if (location.isEmpty()) {
      throw new IllegalArgumentException("sasl.serverconfig needs a JAAS file in " + KEY);
    }
    // The JDK allows an equals sign before the location, and a URL.
    Path file = Path.of(location.replaceFirst("^=?(file:)?", ""));
    AppConfigurationEntry[] modules = read(file).getAppConfigurationEntry(section);
    if (modules == null && named.isEmpty()) {
      settings.warn(file + " has no section Server, so clients cannot log in with SASL.");
      return Optional.empty();
    }
    if (modules == null) {
      throw new IllegalArgumentException(
          file + " has no section " + section + ". Add it, or correct sasl.serverconfig");
    }
    if (settings.flag("fips-mode")) {
      throw new IllegalArgumentException(
          "fips-mode=true forbids DIGEST-MD5, the only SASL mechanism of saber. Remove fips-mode or"
              + " "
              + KEY);
    }
    Map<String, String> passwords = new HashMap<>();
    for (AppConfigurationEntry module : modules) {
      // Kafka's manuals use its PlainLoginModule, which has the same options.
      if (!module.getLoginModuleName().matches(".*\\.(Digest|Plain)LoginModule")) {
        throw Protections.unsupported(
            module.getLoginModuleName() + " in " + file,
            "saber has SASL with DigestLoginModule, and no Kerberos");
      }
      module
          .getOptions()
          .forEach((option, password) -> {
            if (option.startsWith(USER)) {
              passwords.put(option.substring(USER.length()), password.toString());
            }
          });
    }
    String superPassword = settings.text("SASLAuthenticationProvider.superPassword", "");
    if (!superPassword.isEmpty()) {
      passwords.put("super", superPassword);
    }
    return Optional.of(Map.copyOf(passwords));
  }

  private static Configuration read(Path file) throws IOException {
    String text = TextFile.read(file);
    // The parser of the JDK opens its file itself, and takes a byte order mark for a part of a
    // name.
    if (Files.size(file) == Utf8.encodedLength(text)) {
      return parse(file, file);
    }
    Path copy = Files.createTempFile("jaas", null); // Only its owner can read it.
    try {
      return parse(Files.writeString(copy, text), file);
    } finally {
      Files.delete(copy);
    }
  }

  private static Configuration parse(Path source, Path file) throws IOException {
    try {
      return Configuration.getInstance("JavaLoginConfig", new URIParameter(source.toUri()));
    } catch (NoSuchAlgorithmException invalid) {
      // The message of the cause can quote a password.
      throw new IOException(
          file
              + " is not a JAAS file. It must have the form Server {"
              + " org.apache.zookeeper.server.auth.DigestLoginModule required"
              + " user_NAME=\"PASSWORD\"; };");
    }
  }
}
