package io.github.skywalker.api;

import java.security.cert.CRL;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.Certificate;
import java.security.cert.PKIXCertPathChecker;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Refuses revoked certificates. The lists come from the file of the trusted authorities, so their
 * signatures and dates need no check. Thread: any.
 */
final class Revocations extends PKIXCertPathChecker {

  private final List<CRL> lists;

  Revocations(List<CRL> lists) {
    this.lists = lists;
  }

  @Override
  public void check(Certificate certificate, Collection<String> criticalExtensions)
      throws CertPathValidatorException {
    if (lists.stream().anyMatch(list -> list.isRevoked(certificate))) {
      throw new CertPathValidatorException(
          "The certificate is revoked", null, null, -1, BasicReason.REVOKED);
    }
  }

  @Override
  public void init(boolean isForward) {}

  @Override
  public boolean isForwardCheckingSupported() {
    return true;
  }

  @Override
  public Set<String> getSupportedExtensions() {
    return Set.of();
  }
}
