package io.github.skywalker.machine;

import java.nio.ByteBuffer;

/**
 * The payload of an entry for {@link Entry#RAISE_VERSIONS}. Rule U2.
 *
 * @param epoch the version of the membership whose members have reported the versions. The entry
 *     has no effect in another one.
 */
public record VersionRaise(long epoch, MachineVersions versions) {

  /** The content of an entry that is too short. No membership has its epoch. */
  private static final VersionRaise INVALID = new VersionRaise(-1, MachineVersions.NONE);

  public static VersionRaise of(Entry entry) {
    ByteBuffer in = entry.payload();
    return in.remaining() < Long.BYTES
        ? INVALID
        : new VersionRaise(in.getLong(), MachineVersions.decode(in));
  }

  public byte[] encode() {
    byte[] encoded = versions.encode();
    return ByteBuffer.allocate(Long.BYTES + encoded.length).putLong(epoch).put(encoded).array();
  }
}
