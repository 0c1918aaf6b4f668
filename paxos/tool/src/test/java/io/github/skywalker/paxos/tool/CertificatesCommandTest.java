package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the files that {@code skywalker certificates} writes. */
class CertificatesCommandTest {

  @TempDir Path directory;

  private final StringWriter said = new StringWriter();

  private Path file(String name) {
    return directory.resolve("tls").resolve(name);
  }

  private int run(String line) {
    String[] words =
        Stream.concat(
                Stream.of("certificates", "--dir", file("").toString()), Stream.of(line.split(" ")))
            .toArray(String[]::new);
    return Main.program(null)
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(said))
        .execute(words);
  }

  private void succeed(String line) {
    assertEquals(0, run(line), said::toString);
  }

  private X509Certificate certificate(String folder) throws IOException {
    return TlsFiles.read(TlsOptions.inFolder(file(folder))).certificate();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --node db1         | nodes/db1      | skywalker://caf%C3%A9/node
          --node db1:7001    | nodes/db1      | skywalker://caf%C3%A9/node
          --node [::1]:7001  | nodes/%3A%3A1  | skywalker://caf%C3%A9/node
          --node 2=db2:7001  | nodes/2        | skywalker://caf%C3%A9/node/2
          --client app       | clients/app    | skywalker://caf%C3%A9/client
          --tenant a/../b    | tenants/a%2F..%2Fb | skywalker://caf%C3%A9/client/a%2F..%2Fb
          """)
  void eachFolderHasItsUriAndTheNameOfTheCluster(String line, String folder, String uri)
      throws IOException {
    succeed("--cluster café " + line);
    assertEquals(List.of(uri), TlsFiles.uris(certificate(folder)));
    assertEquals(Optional.of("café"), TlsOptions.inFolder(file(folder)).clusterName());
    assertEquals(folder.startsWith("nodes"), Files.exists(file(folder).resolve("admin-token")));
  }

  @Test
  void aNodeHasItsHostsForHttps() throws Exception {
    succeed("--cluster shop --node db1 --host *.shop.test,10.0.0.1 --days 2");
    assertEquals(
        List.of(
            "skywalker://shop/node", "db1", "*.shop.test", "10.0.0.1", "localhost", "127.0.0.1"),
        certificate("nodes/db1").getSubjectAlternativeNames().stream()
            .map(name -> name.get(1))
            .toList());
    Instant end = certificate("nodes/db1").getNotAfter().toInstant();
    assertEquals(47, Duration.between(Instant.now(), end).toHours());
  }

  @Test
  void onlyTheOwnerCanReadAnything() throws IOException {
    assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
    succeed("--cluster shop --node db1 --client app --tenant a");
    succeed("--revoke clients/app --client app");
    try (Stream<Path> all = Files.walk(file(""))) {
      for (Path each : all.toList()) {
        assertEquals(
            Files.isDirectory(each) ? "rwx------" : "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(each)),
            each::toString);
      }
    }
  }

  @Test
  void aLaterRunKeepsTheAuthorityTheTokensAndTheOtherFolders() throws Exception {
    succeed("--cluster shop --node db1,db2");
    String key = Files.readString(file("authority/key.pem"));
    String token = Files.readString(file("admin-token"));
    X509Certificate first = certificate("nodes/db1");
    X509Certificate second = certificate("nodes/db2");

    succeed("--node db2,db3");

    assertEquals(key, Files.readString(file("authority/key.pem")));
    assertEquals(token, Files.readString(file("nodes/db3/admin-token")));
    assertNotEquals(token, Files.readString(file("nodes/db3/read-token")));
    assertEquals(first, certificate("nodes/db1"));
    assertNotEquals(second.getPublicKey(), certificate("nodes/db2").getPublicKey());
    certificate("nodes/db3")
        .verify(TlsFiles.readCertificates(file("nodes/db1/ca.pem")).get(0).getPublicKey());
  }

  @Test
  void anAuthorityIsNeverReplaced() throws IOException {
    succeed("--cluster shop --node db1");
    X509Certificate before = certificate("nodes/db1");

    assertEquals(2, run("--cluster other --node db1"));
    assertTrue(said.toString().contains("belongs to the cluster \"shop\""), said::toString);
    assertEquals(2, run("--revoke nodes/db1,nodes/db9 --node db1"));
    assertEquals(2, run("--revoke ../../nodes/db1"));
    Files.writeString(file("authority/key.pem"), "damaged");
    assertEquals(1, run("--cluster shop --node db1"));
    Files.move(file("authority"), directory.resolve("safe"));
    assertEquals(1, run("--cluster shop --node db1"));
    assertTrue(said.toString().contains("Put that folder back"), said::toString);

    assertEquals(before, certificate("nodes/db1"));
    assertFalse(Files.exists(file("authority")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --node db1                            | give --cluster
          --cluster shop                        | Give --node
          --cluster shop --node ../db1          | need host names
          --cluster shop --node 0=db1           | need host names
          --cluster shop --client ..            | begin with a dot
          --cluster shop --client a --host b    | --host needs --node
          --cluster shop --node db1 --days 0    | --days must be
          --cluster shop --revoke nodes/db1     | has no authority
          """)
  void wrongArgumentsAreExplainedBeforeAnythingIsCreated(String line, String explanation) {
    assertEquals(2, run(line));
    assertTrue(said.toString().contains(explanation), said::toString);
    assertFalse(Files.exists(file("")));
  }
}
