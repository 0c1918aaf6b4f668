package io.github.skywalker.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a PEM file: any number of blocks with certificates, keys or other objects, and
 * text between them, which is ignored. Certificates may also be in DER, without any block.
 *
 * @param path the path of the file, for error messages
 * @param bytes the content of the file
 * @param blocks the blocks, in order
 */
record PemFile(Path path, byte[] bytes, List<Block> blocks) {

  /**
   * One block.
   *
   * @param label the words after {@code BEGIN}, for example {@code PRIVATE KEY}
   * @param isEncrypted whether the block has the header of OpenSSL's older encryption
   * @param der the decoded object
   */
  record Block(String label, boolean isEncrypted, byte[] der) {}

  private static final String BEGIN = "-----BEGIN ";

  /** A block: its label, its headers (RFC 1421), if any, and its content in base64. */
  private static final Pattern BLOCK =
      Pattern.compile(
          BEGIN
              + "([^-]++)-----\\s*+" // The label.
              + "((?:[\\w-]++:.*+\\s++)*+)" // The headers.
              + "([^-]*+)-----END \\1-----");

  private static final String ENCRYPTED = "ENCRYPTED";

  /**
   * Finds the blocks in the content of a file.
   *
   * @throws IOException if the file is empty, or a block is incomplete or not in base64
   */
  static PemFile of(Path path, byte[] bytes) throws IOException {
    String text = TextFile.decode(bytes);
    if (text.isBlank()) {
      throw new IOException(path + " is empty");
    }
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      String label = matcher.group(1);
      try {
        byte[] der = Base64.getDecoder().decode(matcher.group(3).replaceAll("\\s", ""));
        blocks.add(new Block(label, matcher.group(2).contains(ENCRYPTED), der));
      } catch (IllegalArgumentException invalid) {
        throw new IOException(
            path + " is damaged: its " + label + " is not valid base64. Copy the file again.",
            invalid);
      }
    }
    if (text.split(BEGIN, -1).length - 1 != blocks.size()) {
      throw new IOException(
          path
              + " is damaged: a block has a BEGIN line and no matching END line."
              + " Copy the whole file again.");
    }
    return new PemFile(path, bytes, blocks);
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
      if (blocks.isEmpty()) {
        add(factory.generateCertificates(new ByteArrayInputStream(bytes)), found);
      }
      for (Block block : blocks) {
        ByteArrayInputStream in = new ByteArrayInputStream(block.der);
        switch (block.label) {
          // After a trusted certificate, the block contains settings of OpenSSL.
          case "CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE" ->
              add(List.of(factory.generateCertificate(in)), found);
          case "PKCS7", "CMS" -> add(factory.generateCertificates(in), found);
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

  private static void add(Collection<? extends Certificate> from, List<X509Certificate> to) {
    from.forEach(each -> to.add((X509Certificate) each));
  }

  /** Describes the content of a file that lacks the expected object, as the end of a sentence. */
  String instead() {
    if (blocks.isEmpty()) {
      return " in PEM format (-----BEGIN …). \"openssl pkcs12 -in FILE -nodes -out NEW-FILE\""
          + " converts a PKCS #12 file, and \"openssl pkey -inform DER -in FILE -out"
          + " NEW-FILE\" a key in DER.";
    }
    String label = blocks.get(0).label;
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
