package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A certificate authority in memory. {@link CertificateDirectory} has its files. */
@SuppressWarnings("JavaUtilDate") // Certificates have no other type for times.
record Authority(X509Certificate certificate, PrivateKey key) {

  static final int VALID_DAYS = 3650;

  /** Certificates begin this much earlier, for computers whose clocks lag. */
  private static final Duration CLOCK_MARGIN = Duration.ofHours(1);

  private static final SecureRandom RANDOM = new SecureRandom();

  /** Creates an authority whose certificate has a URI. */
  static Authority create(String uri) throws IOException, GeneralSecurityException {
    KeyPair keys = newKeys();
    // Lists of revoked certificates name their authority, so each one needs a name of its own.
    X500Principal name = new X500Principal("CN=Skywalker authority " + RANDOM.nextInt(1 << 30));
    X509v3CertificateBuilder fields =
        fields(name, name, keys.getPublic(), VALID_DAYS, uri, List.of())
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    return new Authority(sign(fields, keys.getPrivate()), keys.getPrivate());
  }

  static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /**
   * Issues a certificate.
   *
   * @param hosts the names and IP addresses of a node; empty for a client, which cannot be a server
   */
  X509Certificate issue(PublicKey owner, String uri, Collection<String> hosts, int days)
      throws IOException, GeneralSecurityException {
    boolean isNode = !hosts.isEmpty();
    X500Principal name = new X500Principal(isNode ? "CN=Skywalker node" : "CN=Skywalker client");
    ExtendedKeyUsage usage =
        isNode
            ? new ExtendedKeyUsage(
                new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth})
            : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
    return sign(
        fields(certificate.getSubjectX500Principal(), name, owner, days, uri, hosts)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
            .addExtension(Extension.extendedKeyUsage, false, usage)
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new JcaX509ExtensionUtils()
                    .createAuthorityKeyIdentifier(certificate.getPublicKey())),
        key);
  }

  /** Returns the certificate of the authority in PEM, with the list of the revoked ones, if any. */
  String trustFile(List<X509Certificate> revoked) throws IOException, GeneralSecurityException {
    if (revoked.isEmpty()) {
      return pem(certificate);
    }
    Date now = new Date();
    X509v2CRLBuilder list =
        new JcaX509v2CRLBuilder(certificate, now).setNextUpdate(certificate.getNotAfter());
    revoked.forEach(each -> list.addCRLEntry(each.getSerialNumber(), now, CRLReason.unspecified));
    return pem(certificate) + pem("X509 CRL", list.build(signer(key)).getEncoded());
  }

  static String pem(X509Certificate certificate) throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  static String pem(PrivateKey key) {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String type, byte[] content) {
    String lines = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
  }

  private static X509v3CertificateBuilder fields(
      X500Principal issuer,
      X500Principal subject,
      PublicKey owner,
      int days,
      String uri,
      Collection<String> hosts)
      throws IOException, GeneralSecurityException {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier, uri));
    for (String host : hosts) {
      names.add(
          new GeneralName(
              IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM).setBit(126),
            Date.from(now.minus(CLOCK_MARGIN)),
            Date.from(now.plus(Duration.ofDays(days))),
            subject,
            owner)
        .addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(names.toArray(GeneralName[]::new)))
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(owner));
  }

  private static X509Certificate sign(X509v3CertificateBuilder fields, PrivateKey key)
      throws GeneralSecurityException {
    return new JcaX509CertificateConverter().getCertificate(fields.build(signer(key)));
  }

  private static ContentSigner signer(PrivateKey key) throws GeneralSecurityException {
    try {
      return new JcaContentSignerBuilder("SHA256withECDSA").build(key);
    } catch (OperatorCreationException unusable) {
      throw new GeneralSecurityException(unusable);
    }
  }
}
