package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.PasswordFile;
import io.github.skywalker.api.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command line options for TLS: a folder, or three files, or neither. The resource bundle of
 * the command line can set the {@code clusterName} in the help, and the {@code
 * keyPasswordVariable}.
 */
public final class TlsFlags {

  private static final String PASSWORD_FILE = "--tls-key-password-file";

  private static final String PASSWORD_VARIABLE =
      "${bundle:keyPasswordVariable:-SKYWALKER_TLS_KEY_PASSWORD}";

  @Option(
      names = "--tls",
      paramLabel = "FOLDER",
      description =
          "folder from \"skywalker certificates\"; replaces --tls-cert, --tls-key and --tls-ca")
  private @Nullable Path folder;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "certificate in PEM; that of a server contains the URI"
              + " skywalker://${bundle:clusterName:-CLUSTER}/node/ID")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "private key of the certificate, in PEM; can be the same file")
  private @Nullable Path key;

  @Option(
      names = PASSWORD_FILE,
      paramLabel = "FILE",
      description =
          "file with the password of the private key in its first line; default: the environment"
              + " variable "
              + PASSWORD_VARIABLE)
  private @Nullable Path passwordFile;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "authorities that issue the certificates of servers and clients, in PEM")
  private @Nullable Path authority;

  /** The environment variable with the password of the key. Child processes inherit it. */
  @Option(names = "--tls-key-password-variable", hidden = true, defaultValue = PASSWORD_VARIABLE)
  private String variable = "";

  /** Creates the options with their defaults. */
  public TlsFlags() {}

  /**
   * Returns the files; null if no option was given.
   *
   * @throws IllegalArgumentException if only some of the options were given
   */
  public @Nullable TlsOptions options() {
    boolean hasFile = certificate != null || key != null || authority != null;
    TlsOptions files;
    if (folder != null && !hasFile) {
      files = TlsOptions.inFolder(folder.toAbsolutePath());
    } else if (folder == null && certificate != null && key != null && authority != null) {
      files =
          new TlsOptions(
              certificate.toAbsolutePath(), key.toAbsolutePath(), authority.toAbsolutePath());
    } else if (folder == null && !hasFile && passwordFile == null) {
      return null;
    } else {
      throw new IllegalArgumentException(
          "Give all of --tls-cert, --tls-key and --tls-ca, or none of them. --tls replaces all"
              + " three");
    }
    return files.withKeyPassword(
        passwordFile == null
            ? () -> passwordVariable(files.key())
            : new PasswordFile(passwordFile.toAbsolutePath()));
  }

  private char[] passwordVariable(Path keyFile) throws IOException {
    String password = System.getenv(variable);
    if (password == null) {
      throw new IOException(
          keyFile
              + " is encrypted. Give its password with "
              + PASSWORD_FILE
              + " or in the environment variable "
              + variable);
    }
    return password.toCharArray();
  }

  /** Returns the command line options for these files. */
  public static List<String> words(@Nullable TlsOptions files) {
    if (files == null) {
      return List.of();
    }
    List<String> words =
        new ArrayList<>(
            List.of(
                "--tls-cert",
                files.certificate().toString(),
                "--tls-key",
                files.key().toString(),
                "--tls-ca",
                files.authority().toString()));
    if (files.keyPassword().orElse(null) instanceof PasswordFile password) {
      words.addAll(List.of(PASSWORD_FILE, password.file().toString()));
    }
    return Collections.unmodifiableList(words);
  }
}
