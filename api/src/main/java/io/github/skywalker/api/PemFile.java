package io.github.skywalker.api;

import io.github.skywalker.api.TlsOptions.KeyPassword;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * The certificates and keys in a PEM file. Bouncy Castle parses and decrypts them; TLS itself is
 * that of the JDK. No other class of this module uses Bouncy Castle.
 *
 * @param path the path of the file, for error messages
 * @param blocks the blocks, in order
 */
record PemFile(Path path, List<PemObject> blocks) {

  private static final String CONVERSIONS =
      " \"openssl pkcs12 -in FILE -nodes -out NEW-FILE\" converts a PKCS #12 file to PEM, and"
          + " \"openssl x509\" or \"openssl pkey\" with \"-inform DER\" a file in DER.";

  /** Like {@link TextFile#read}, with advice for binary files. */
  static String textOf(Path path) throws IOException {
    try {
      return TextFile.read(path);
    } catch (IOException unreadable) {
      throw unreadable.getCause() instanceof CharacterCodingException
          ? new IOException(unreadable.getMessage() + CONVERSIONS, unreadable)
          : unreadable;
    }
  }

  /**
   * Finds the blocks in the text of a file. Ignores the text between them.
   *
   * @throws IOException if the file is empty, or a block is incomplete or not in base64
   */
  static PemFile of(Path path, String text) throws IOException {
    if (text.isBlank()) {
      throw new IOException(path + " is empty");
    }
    // The reader skips a block that does not begin its line, as in indented or joined files.
    String lines = text.replaceAll("-----(BEGIN|END) [^-]+-----", "\n$0\n");
    List<PemObject> blocks = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(lines))) {
      for (PemObject next = reader.readPemObject(); next != null; next = reader.readPemObject()) {
        blocks.add(next);
      }
    } catch (IOException | DecoderException invalid) {
      throw new IOException(
          path
              + " is damaged: a block has no matching END line, or is not valid base64. Copy the"
              + " whole file again.",
          invalid);
    }
    return new PemFile(path, blocks);
  }

  /**
   * Returns the certificates.
   *
   * @throws IOException if there is none, or one cannot be read
   */
  List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemObject block : blocks) {
        ByteArrayInputStream in = new ByteArrayInputStream(block.getContent());
        switch (block.getType()) {
          // After a trusted certificate, the block contains settings of OpenSSL.
          case "CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE" ->
              found.add((X509Certificate) factory.generateCertificate(in));
          case "PKCS7", "CMS" ->
              factory.generateCertificates(in).forEach(each -> found.add((X509Certificate) each));
          default -> {}
        }
      }
    } catch (GeneralSecurityException invalid) {
      throw new IOException(
          path + " cannot be read as certificates in PEM format: " + invalid.getMessage(), invalid);
    }
    if (found.isEmpty()) {
      throw new IOException(path + " contains no certificate" + instead());
    }
    return found;
  }

  /**
   * Returns the lists of revoked certificates.
   *
   * @throws IOException if one cannot be read
   */
  List<CRL> revocations() throws IOException {
    List<CRL> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemObject block : blocks) {
        if (block.getType().equals("X509 CRL")) {
          found.add(factory.generateCRL(new ByteArrayInputStream(block.getContent())));
        }
      }
    } catch (GeneralSecurityException invalid) {
      throw new IOException(
          path + " has a damaged list of revoked certificates: " + invalid.getMessage(), invalid);
    }
    return found;
  }

  /**
   * Returns the first private key: in PKCS #8, also encrypted, in PKCS #1 or in SEC 1.
   *
   * @param certified the public key in the certificate. It names the algorithm and the curve.
   * @param password the source of the password; used only if the key is encrypted
   * @throws IOException if there is no key, or it cannot be read, or has another algorithm
   */
  PrivateKey privateKey(PublicKey certified, Optional<KeyPassword> password) throws IOException {
    for (PemObject block : blocks) {
      switch (block.getType()) {
        case "PRIVATE KEY" -> {
          return decode(block.getContent(), certified);
        }
        case "ENCRYPTED PRIVATE KEY" -> {
          return decode(decrypt(block, password), certified);
        }
        case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> {
          return decode(toPkcs8(block, certified), certified);
        }
        default -> {}
      }
    }
    throw new IOException(path + " contains no private key for TLS" + instead());
  }

  private PrivateKey decode(byte[] pkcs8, PublicKey certified) throws IOException {
    try {
      return KeyFactory.getInstance(certified.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (GeneralSecurityException invalid) {
      throw notTheKey(certified, invalid);
    }
  }

  private byte[] toPkcs8(PemObject key, PublicKey certified) throws IOException {
    if (!key.getHeaders().isEmpty()) {
      throw new IOException(
          path
              + " has an older encryption, which is not supported."
              + " \"openssl pkcs8 -topk8 -in FILE -out NEW-FILE\" converts it.");
    }
    try {
      var algorithm = SubjectPublicKeyInfo.getInstance(certified.getEncoded()).getAlgorithm();
      return new PrivateKeyInfo(algorithm, ASN1Primitive.fromByteArray(key.getContent()))
          .getEncoded();
    } catch (IOException | RuntimeException invalid) {
      throw notTheKey(certified, invalid);
    }
  }

  private IOException notTheKey(PublicKey certified, Exception cause) {
    return new IOException(
        path
            + " is not the key of the certificate: it contains no valid "
            + certified.getAlgorithm()
            + " key",
        cause);
  }

  private byte[] decrypt(PemObject key, Optional<KeyPassword> password) throws IOException {
    if (password.isEmpty()) {
      throw new IOException(
          path + " is encrypted. Set its password with TlsOptions.withKeyPassword.");
    }
    var decryption =
        new JcePKCSPBEInputDecryptorProviderBuilder()
            .setProvider(new BouncyCastleProvider())
            .build(password.get().read());
    try {
      return new PKCS8EncryptedPrivateKeyInfo(key.getContent())
          .decryptPrivateKeyInfo(decryption)
          .getEncoded();
    } catch (IOException | PKCSException failed) {
      throw new IOException(
          "The password for "
              + path
              + " is wrong, or its encryption is not supported: "
              + failed.getMessage(),
          failed);
    }
  }

  /** Describes the content of a file that lacks the expected object, as the end of a sentence. */
  private String instead() {
    if (blocks.isEmpty()) {
      return " in PEM format (-----BEGIN …)";
    }
    String label = blocks.get(0).getType();
    return ", but \""
        + label
        + "\""
        + switch (label) {
          case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" ->
              ". Send the request to the authority, and use the certificate that it issues.";
          case "OPENSSH PRIVATE KEY" ->
              ". \"ssh-keygen -p -m PKCS8 -f FILE\" converts a copy of the file.";
          case "PUBLIC KEY", "RSA PUBLIC KEY" ->
              ". Use the file with the private key or the certificate that belong to it.";
          default -> ". Check that the paths are not mixed up.";
        };
  }
}
