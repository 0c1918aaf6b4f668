package io.github.skywalker.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The commands, questions and events of the group. Logs keep these bytes and numbers, and all
 * replicas must have the same limits. So a change needs a new version of the machine.
 */
final class Protocol {
  static final int MAX_NAME_BYTES = 200;
  static final int MAX_LEASES = 10_000;
  static final int MAX_CLAIMS = 50_000;

  /** The most claims of one lease, and also the most keys. It bounds the work at a lease's end. */
  static final int MAX_PER_LEASE = 1_000;

  static final long MIN_LEASE_MILLIS = 100;
  static final long MAX_LEASE_MILLIS = 3_600_000;
  static final long MAX_EXPIRY_MILLIS = 36_500 * 86_400_000L;
  static final long MAX_TOKEN_FLOOR = 1L << 62;

  // Commands. Each has its fields, and after the arrow those of its output.

  /** Owner, token floor → first stamp, whether a lease is suspect, (claim, token or 0)*. */
  static final byte RENEW = 1;

  /** Lease, the stamp of its last renewal or {@link #ANY} → nothing. */
  static final byte END_LEASE = 2;

  /** Owner, claim, queue, whether the claim may wait → token, 0 or {@link #BUSY}. */
  static final byte ACQUIRE = 3;

  /** Lease, claim → nothing. */
  static final byte RELEASE = 4;

  /** Key, expected version, value, expiry, owner if {@link #WITH_LEASE} → version or 0. */
  static final byte PUT = 5;

  /** Key, expected version → whether a row was deleted. */
  static final byte DELETE = 6;

  // Questions.

  /** Key → row. */
  static final byte GET = 7;

  /** Prefix, first key → (true, key, row)*, false, the first key of the next page or no bytes. */
  static final byte PAGE = 8;

  /** Nothing → nanoseconds until a suspect lease is over or 0, (lease, stamp)* that are over. */
  static final byte SUSPECTS = 9;

  /** Nothing → (queue, process, token, waiting claims, whether the lease is over)*. */
  static final byte HOLDERS = 10;

  /** Begins an output or answer. Other machines are unlikely to answer with this byte. */
  static final byte DONE = (byte) 0xC0;

  /** Begins the output of a command that exceeds a limit. A text follows. */
  static final byte FULL = (byte) 0xC1;

  /** Begins the output of a malformed command. A text follows. */
  static final byte MALFORMED = (byte) 0xC2;

  static final long ANY = -1;
  static final long BUSY = -1;
  static final long NO_EXPIRY = 0;
  static final long WITH_LEASE = -1;

  // The first bytes of queues, and of the keys of rows and events. A row is a version and a value,
  // and no bytes stand for no row.

  static final char LOCK = 'l';

  /** Also the row of its leader, with the token and the name of the process. */
  static final char ELECTION = 'e';

  /** A row of the map. */
  static final char ENTRY = 'k';

  /** An event for one lease, with a claim and its token. */
  static final char GRANT = 'g';

  /** An event for all processes: a lease has become suspect. */
  static final char SUSPICION = 's';

  /** The key whose row is only the longest lease in milliseconds. Replicas of 0.8.0 have no row. */
  static final char LONGEST_LEASE = 'm';

  /** A process and its lease. A command that has one creates the lease if the group lacks it. */
  record Owner(long lease, long millis, String process) {
    Bytes writeTo(Bytes out) {
      return out.number(lease).number(millis).text(process);
    }

    static Owner read(ByteBuffer in) {
      Owner owner = new Owner(in.getLong(), in.getLong(), Bytes.text(in));
      Bytes.check(owner.lease != 0, "the lease has no id");
      Bytes.check(
          owner.millis >= MIN_LEASE_MILLIS && owner.millis <= MAX_LEASE_MILLIS,
          "the lease is too short or too long");
      checkName("the name of a process", owner.process);
      return owner;
    }
  }

  private Protocol() {}

  static String checkName(String what, String name) {
    Bytes.encode(what, Catalog.checkName(what, name), MAX_NAME_BYTES);
    return name;
  }

  static byte[] entryKey(String key) {
    Bytes.encode("A key or prefix", key, SharedMap.MAX_KEY_BYTES);
    return (ENTRY + key).getBytes(UTF_8);
  }

  /** The last byte keeps the key from being a prefix of the key of another election. */
  static byte[] leaderKey(String queue) {
    return (queue + '\0').getBytes(UTF_8);
  }

  static byte[] grantKey(long lease) {
    return new Bytes().tag(GRANT).number(lease).toArray();
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
