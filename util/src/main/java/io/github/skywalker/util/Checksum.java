package io.github.skywalker.util;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** Checksums and hashes. */
public final class Checksum {

  private Checksum() {}

  /** Returns the CRC32C of all bytes. */
  public static int of(byte[] bytes) {
    return of(bytes, bytes.length);
  }

  /** Returns the CRC32C of the first bytes. */
  public static int of(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  /** Returns a new digest for SHA-256. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("Each Java runtime has SHA-256", impossible);
    }
  }
}
