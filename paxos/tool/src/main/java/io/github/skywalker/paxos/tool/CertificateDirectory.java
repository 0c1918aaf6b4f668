package io.github.skywalker.paxos.tool;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.jspecify.annotations.Nullable;

/**
 * The directory of {@code skywalker certificates}. Only its owner can read the files in it.
 *
 * <pre>
 * ca.pem, admin-token, read-token   for operators
 * authority/                        the certificate and the key of the authority
 * authority/issued/FOLDER/          all certificates of a folder that are not revoked
 * authority/revoked/                the revoked certificates
 * nodes/NAME/, clients/NAME/, tenants/NAME/
 * </pre>
 */
final class CertificateDirectory {

  static final String NODES = "nodes";
  static final String CLIENTS = "clients";
  static final String TENANTS = "tenants";

  private static final String AUTHORITY = "authority";
  private static final List<String> TOKENS = List.of("admin-token", "read-token");
  private static final int TOKEN_BYTES = 16;

  /** The first character in the name of an unfinished file or folder. */
  private static final String DRAFT = ".";

  private final Path top;
  private final Path issued;
  private final Path revoked;
  private final Authority authority;
  private final String cluster;

  private CertificateDirectory(Path top, Authority authority, String cluster) {
    this.top = top;
    this.issued = top.resolve(AUTHORITY).resolve("issued");
    this.revoked = top.resolve(AUTHORITY).resolve("revoked");
    this.authority = authority;
    this.cluster = cluster;
  }

  static boolean hasAuthority(Path top) {
    return Files.exists(top.resolve(AUTHORITY));
  }

  /** Creates the authority of a cluster in a new or empty directory. */
  static void create(Path top, String cluster) throws IOException, GeneralSecurityException {
    if (!entries(top).isEmpty()) {
      throw new IOException(
          top
              + " is not empty, but has no folder \"authority\". Put that folder back, or name a"
              + " new directory for a new authority.");
    }
    // The URI has the name of the cluster, and is that of no node and no client.
    Authority authority =
        Authority.create(TlsOptions.nodeUri(cluster).replaceFirst("node$", AUTHORITY));
    createFolder(top);
    Path draft = Files.createTempDirectory(top, DRAFT);
    TlsOptions files = TlsOptions.inFolder(draft);
    write(files.key(), Authority.pem(authority.key()));
    write(files.certificate(), Authority.pem(authority.certificate()));
    Files.move(draft, top.resolve(AUTHORITY), ATOMIC_MOVE);
  }

  /**
   * Reads the authority.
   *
   * @param expectedCluster null for any
   */
  static CertificateDirectory open(Path top, @Nullable String expectedCluster)
      throws IOException, GeneralSecurityException {
    TlsOptions folder = TlsOptions.inFolder(top.resolve(AUTHORITY));
    TlsOptions files = new TlsOptions(folder.certificate(), folder.key(), folder.certificate());
    TlsFiles checked = TlsFiles.read(files);
    String cluster = files.clusterName().orElse(null);
    PemObject key = new PemReader(new StringReader(Files.readString(files.key()))).readPemObject();
    if (cluster == null || key == null) {
      throw new IOException(top.resolve(AUTHORITY) + " was not created by this command.");
    }
    if (expectedCluster != null && !expectedCluster.equals(cluster)) {
      throw new IllegalArgumentException(
          "%s belongs to the cluster \"%s\". Give the cluster \"%s\" another --dir."
              .formatted(top, cluster, expectedCluster));
    }
    if (checked.expiry().isBefore(Instant.now())) {
      throw new IOException(
          "The authority in " + top + " has expired. Create a new one in another --dir.");
    }
    return new CertificateDirectory(
        top,
        new Authority(
            checked.certificate(),
            KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(key.getContent()))),
        cluster);
  }

  String cluster() {
    return cluster;
  }

  static boolean hasTokens(String folder) {
    return folder.startsWith(NODES + "/");
  }

  /** Whether a folder has ever got a certificate. */
  boolean hasIssued(String folder) {
    return Files.isDirectory(issued.resolve(folder));
  }

  /**
   * Revokes all certificates of a folder. That of a node also has the tokens, so they are replaced.
   * {@link #writeCommonFiles} must follow.
   */
  void revoke(String folder) throws IOException {
    if (hasTokens(folder)) {
      for (String name : TOKENS) {
        Files.deleteIfExists(top.resolve(name));
      }
    }
    for (Path each : entries(issued.resolve(folder))) {
      Files.move(each, createFolder(revoked).resolve(each.getFileName()), ATOMIC_MOVE);
    }
  }

  /** Gives a folder a new key and its certificate. {@link #writeCommonFiles} must follow. */
  X509Certificate issue(String folder, String uri, Collection<String> hosts, int days)
      throws IOException, GeneralSecurityException {
    KeyPair keys = Authority.newKeys();
    X509Certificate certificate = authority.issue(keys.getPublic(), uri, hosts, days);
    String text = Authority.pem(certificate);
    write(
        issued.resolve(folder).resolve(certificate.getSerialNumber().toString(16) + ".pem"), text);
    TlsOptions files = TlsOptions.inFolder(top.resolve(folder));
    write(files.key(), Authority.pem(keys.getPrivate()));
    write(files.certificate(), text);
    return certificate;
  }

  /**
   * Gives all folders the present {@code ca.pem}, and the nodes the tokens. Creates lacking tokens.
   */
  void writeCommonFiles() throws IOException, GeneralSecurityException {
    List<X509Certificate> refused = new ArrayList<>();
    for (Path each : entries(revoked)) {
      refused.addAll(TlsFiles.readCertificates(each));
    }
    String trust = authority.trustFile(refused);
    write(TlsOptions.inFolder(top).authority(), trust);
    for (String kind : List.of(NODES, CLIENTS, TENANTS)) {
      for (Path folder : folders(kind)) {
        write(TlsOptions.inFolder(folder).authority(), trust);
      }
    }
    for (String name : TOKENS) {
      Path token = top.resolve(name);
      if (Files.notExists(token)) {
        byte[] secret = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(secret);
        write(token, HexFormat.of().formatHex(secret) + "\n");
      }
      for (Path folder : folders(NODES)) {
        write(folder.resolve(name), Files.readString(token));
      }
    }
  }

  private List<Path> folders(String kind) throws IOException {
    return entries(top.resolve(kind)).stream().filter(Files::isDirectory).toList();
  }

  private static List<Path> entries(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(each -> !each.getFileName().toString().startsWith(DRAFT)).sorted().toList();
    }
  }

  /** Replaces a file at once. Only the owner can read a temporary file, or a temporary folder. */
  private static void write(Path file, String text) throws IOException {
    Path folder = createFolder(file.resolveSibling("").toAbsolutePath());
    Path draft = Files.createTempFile(folder, DRAFT, ".new");
    Files.writeString(draft, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.move(draft, file, ATOMIC_MOVE);
  }

  private static Path createFolder(Path folder) throws IOException {
    Path parent = folder.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(folder)) {
      if (Files.exists(folder)) {
        throw new IOException(folder + " is a file, but must be a directory.");
      }
      Files.move(Files.createTempDirectory(createFolder(parent), DRAFT), folder, ATOMIC_MOVE);
    }
    return folder;
  }
}
