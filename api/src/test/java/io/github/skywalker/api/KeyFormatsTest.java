package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests keys and certificates in the forms in which common tools write them. The script {@code
 * make} beside the sample files has written these with OpenSSL.
 */
class KeyFormatsTest {

  private static final Path SAMPLES = Path.of("src/test/resources/keys");
  private static final Path EC = SAMPLES.resolve("ec.crt");
  private static final List<String> NAMES = List.of("skywalker://samples/node/1");

  @TempDir Path directory;

  private static void assertRead(TlsOptions options) throws IOException {
    assertEquals(NAMES, TlsFiles.uris(TlsFiles.read(options).certificate()));
  }

  private static void assertRefused(TlsOptions options, Path named, String message) {
    IOException refused = assertThrows(IOException.class, () -> TlsFiles.read(options));
    assertTrue(refused.getMessage().contains(message), refused.getMessage());
    assertTrue(refused.getMessage().contains(named.toString()), refused.getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "ec.crt,  ec-sec1.pem,             -",
    "rsa.crt, rsa-pkcs1.pem,           -",
    "ec.crt,  ec-pkcs8-encrypted.pem,  secret",
    "ec.crt,  ec-pkcs8-des3.pem,       secret",
    "ec.crt,  ec-pkcs8-aes192.pem,     secret",
    "ec.crt,  ec-pkcs8-utf8.pem,       gehört",
    "ec.crt,  ec-pkcs8-v1.pem,         secret",
    "ec.crt,  ec-pkcs8-scrypt.pem,     secret",
    "rsa.crt, rsa-pkcs8-encrypted.pem, secret",
  })
  void aKeyIsReadInEachFormat(String certificate, String key, String password) throws IOException {
    Path file = SAMPLES.resolve(certificate);
    assertRead(
        new TlsOptions(file, SAMPLES.resolve(key), file).withKeyPassword(password::toCharArray));
  }

  @ParameterizedTest
  @CsvSource({
    "ec-pkcs8-encrypted.pem,  other,  is wrong",
    "ec-pkcs8-encrypted.pem,  '',     is wrong",
    "ec-pkcs8-v1.pem,         other,  is wrong",
    "ec-pkcs8-encrypted.pem,  ,       Set its password",
    "ec-sec1-encrypted.pem,   secret, openssl pkcs8 -topk8",
    "rsa-pkcs1.pem,           ,       is not the key of the certificate",
    "ec-public.pem,           ,       but \"PUBLIC KEY",
    "ec-request.pem,          ,       but \"CERTIFICATE REQUEST",
    "ec.crt,                  ,       'no private key for TLS, but \"CERTIFICATE'",
    "ec.p12,                  secret, openssl pkcs12",
  })
  void anotherFileInPlaceOfTheKeyIsExplained(String key, String password, String message) {
    Path file = SAMPLES.resolve(key);
    TlsOptions options = new TlsOptions(EC, file, EC);
    assertRefused(
        password == null ? options : options.withKeyPassword(password::toCharArray), file, message);
  }

  @ParameterizedTest
  @CsvSource({
    "ec-sec1.pem,    no certificate",
    "ec-public.pem,  but \"PUBLIC KEY",
    "ec-request.pem, use the certificate that it issues",
  })
  void anotherFileInPlaceOfTheCertificateIsExplained(String certificate, String message) {
    Path file = SAMPLES.resolve(certificate);
    assertRefused(new TlsOptions(file, SAMPLES.resolve("ec-sec1.pem"), EC), file, message);
    assertRefused(new TlsOptions(EC, SAMPLES.resolve("ec-sec1.pem"), file), file, message);
  }

  @Test
  void oneFileCanContainTheKeyAndAllCertificates() throws IOException {
    Path exported = SAMPLES.resolve("ec-from-pkcs12.pem");
    assertRead(new TlsOptions(exported, exported, exported));

    Path all = directory.resolve("all.pem");
    Files.writeString(all, text("ec-sec1.pem") + text("ec.crt") + text("rsa.crt") + text("ec.crt"));
    assertRead(new TlsOptions(all, all, all));
  }

  @Test
  void filesMayHaveAByteOrderMarkAndLineEndingsOfWindows() throws IOException {
    assertRead(savedOnWindows());
  }

  @ParameterizedTest
  @ValueSource(strings = {"certificate", "key", "password"})
  void aFileInUtf16IsNamed(String name) throws IOException {
    TlsOptions options = savedOnWindows();
    Path file = directory.resolve(name);
    Files.writeString(file, Files.readString(file), StandardCharsets.UTF_16LE);
    assertRefused(options, file, "save it in UTF-8");
  }

  @Test
  void blocksMayBeIndentedOrJoined() throws IOException {
    Path all = directory.resolve("all.pem");
    Files.writeString(
        all, text("ec.crt").strip() + "\uFEFF" + text("rsa.crt") + text("ec-sec1.pem").indent(4));
    assertRead(new TlsOptions(all, all, all));
    assertEquals(2, TlsFiles.readCertificates(all).size());
  }

  private TlsOptions savedOnWindows() throws IOException {
    Path certificate = write("certificate", text("ec.crt"));
    return new TlsOptions(certificate, write("key", text("ec-pkcs8-utf8.pem")), certificate)
        .withKeyPassword(new PasswordFile(write("password", "gehört\n")));
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), "\uFEFF" + text.replace("\n", "\r\n"));
  }

  private static String text(String sample) throws IOException {
    return Files.readString(SAMPLES.resolve(sample), StandardCharsets.UTF_8);
  }

  @Test
  void thePasswordIsReadAgainTogetherWithTheKey() throws IOException {
    Path key = directory.resolve("key");
    Path password = directory.resolve("password");
    Files.writeString(key, text("ec-pkcs8-encrypted.pem"));
    Files.writeString(password, "secret");
    TlsFiles files =
        TlsFiles.read(new TlsOptions(EC, key, EC).withKeyPassword(new PasswordFile(password)));

    Files.writeString(key, text("ec-pkcs8-utf8.pem"));
    assertThrows(IOException.class, files::refresh);
    Files.writeString(password, "gehört");
    assertTrue(files.refresh());
  }

  @Test
  void anUnusablePasswordFileIsNamed() throws IOException {
    Path password = directory.resolve("password");
    TlsOptions options =
        new TlsOptions(EC, SAMPLES.resolve("ec-pkcs8-encrypted.pem"), EC)
            .withKeyPassword(new PasswordFile(password));
    assertRefused(options, password, "There is no file");
    Files.writeString(password, "\nsecret");
    assertRefused(options, password, "is empty");
  }
}
