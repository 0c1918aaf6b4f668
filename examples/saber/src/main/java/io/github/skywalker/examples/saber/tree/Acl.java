package io.github.skywalker.examples.saber.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/**
 * An access control list with the schemes world, digest, ip, sasl and x509. Immutable; equal lists
 * are shared.
 */
public final class Acl {

  public static final Acl OPEN = new Acl(List.copyOf(Ids.OPEN_ACL_UNSAFE));
  public static final Acl READ_ONLY = new Acl(List.copyOf(Ids.READ_ACL_UNSAFE));

  /** The identity that has all permissions. */
  public static final Id SUPER_USER = new Id("super", "");

  /** The schemes that a caller can use only with a permit: see {@link #permitFor}. */
  public static final List<String> OPTIONAL_SCHEMES = List.of("sasl", "x509");

  private static final String PERMIT = "permit";

  /** The SASL user that matches each entry of its scheme, as in ZooKeeper. */
  private static final Id SASL_SUPER = new Id("sasl", "super");

  /**
   * The encoded size of a digest entry without its id: the permissions, two length fields and the
   * name of the scheme.
   */
  private static final long USER_OVERHEAD = 18;

  private static final int MAX_ENTRIES = 1000;
  private static final Interner<Acl> SHARED = Interners.newWeakInterner();

  private final List<ACL> entries;

  /** The parsed entries of the scheme ip. */
  private final List<SubnetEntry> subnets = new ArrayList<>();

  private record SubnetEntry(int permissions, Subnet subnet) {}

  private Acl(List<ACL> entries) {
    this.entries = entries;
    for (ACL entry : entries) {
      Subnet subnet = parseAddress(entry.getId());
      if (subnet != null) {
        subnets.add(new SubnetEntry(entry.getPerms(), subnet));
      }
    }
  }

  private static @Nullable Subnet parseAddress(Id id) {
    return id.getScheme().equals("ip") ? Subnet.parse(id.getId()) : null;
  }

  public List<ACL> entries() {
    return entries;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Acl acl && entries.equals(acl.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  static Acl of(List<ACL> entries) {
    return OPEN.entries.equals(entries) ? OPEN : SHARED.intern(new Acl(List.copyOf(entries)));
  }

  /** Checks the list of a request, and replaces the scheme {@code auth} by the caller's users. */
  static Acl resolve(List<ACL> requested, List<Id> caller) throws RequestException {
    if (OPEN.entries.equals(requested)) {
      return OPEN;
    }
    RequestException.check(
        !requested.isEmpty() && requested.size() <= MAX_ENTRIES, Code.INVALIDACL);
    List<ACL> entries = new ArrayList<>();
    for (ACL entry : new LinkedHashSet<>(requested)) {
      int before = entries.size();
      if (entry.getId().getScheme().equals("auth")) {
        caller.stream()
            .filter(id -> isUser(id, caller))
            .forEach(user -> entries.add(new ACL(entry.getPerms(), user)));
      } else if (isValid(entry.getId(), caller)) {
        entries.add(entry);
      }
      RequestException.check(
          entries.size() > before && entries.size() <= MAX_ENTRIES, Code.INVALIDACL);
    }
    return of(entries);
  }

  /** Returns the encoded size of the entries that replace those of the scheme {@code auth}. */
  static long expandedBytes(List<ACL> requested, List<Id> caller) {
    long bytes = 0;
    for (ACL entry : requested) {
      if (entry.getId().getScheme().equals("auth")) {
        bytes +=
            caller.stream()
                .filter(id -> isUser(id, caller))
                .mapToLong(user -> USER_OVERHEAD + user.getId().getBytes(UTF_8).length)
                .sum();
      }
    }
    return bytes;
  }

  /**
   * Returns the identity that lets a caller use an optional scheme in ACLs. A server gives it to
   * its clients if its settings enable the scheme. Since it is in the log, all servers decide
   * alike.
   */
  public static Id permitFor(String scheme) {
    return new Id(PERMIT, scheme);
  }

  public static boolean isPermit(Id id) {
    return id.getScheme().equals(PERMIT);
  }

  private static boolean isDigest(Id id) {
    return id.getScheme().equals("digest");
  }

  /** Whether the scheme {@code auth} stands for this identity of the caller. */
  private static boolean isUser(Id id, List<Id> caller) {
    return isDigest(id) || isPermitted(id, caller);
  }

  private static boolean isPermitted(Id id, List<Id> caller) {
    return OPTIONAL_SCHEMES.contains(id.getScheme()) && caller.contains(permitFor(id.getScheme()));
  }

  private static boolean isValid(Id id, List<Id> caller) {
    return switch (id.getScheme()) {
      case "world" -> id.getId().equals("anyone");
      case "digest" -> id.getId().split(":", 0).length == 2;
      case "ip" -> Subnet.parse(id.getId()) != null;
      case "sasl" -> isPermitted(id, caller);
      case "x509" -> isPermitted(id, caller) && id.getId().contains("=");
      default -> false;
    };
  }

  /** Returns the identity for credentials of the form {@code user:password}. */
  public static Id user(byte[] credentials) {
    return user(credentials, "SHA1");
  }

  /** Like {@link #user(byte[])}, with a hash function that this JVM has. */
  public static Id user(byte[] credentials, String algorithm) {
    String name = new String(credentials, UTF_8).split(":", 2)[0];
    try {
      byte[] hash = MessageDigest.getInstance(algorithm).digest(credentials);
      return new Id("digest", name + ":" + Base64.getEncoder().encodeToString(hash));
    } catch (NoSuchAlgorithmException unknown) {
      throw new IllegalArgumentException(unknown);
    }
  }

  /** Returns the name of an identity, without the hash of a password. */
  public static String nameOf(Id id) {
    return isDigest(id) ? id.getId().split(":", 2)[0] : id.getId();
  }

  /** Whether the caller has at least one of the permissions. */
  public boolean allows(int permissions, List<Id> caller) {
    for (ACL entry : entries) {
      if ((entry.getPerms() & permissions) != 0 && matches(entry.getId(), caller)) {
        return true;
      }
    }
    return caller.contains(SUPER_USER)
        || (!subnets.isEmpty() && caller.stream().anyMatch(id -> allowsAddress(permissions, id)));
  }

  private boolean allowsAddress(int permissions, Id id) {
    Subnet host = parseAddress(id);
    return host != null
        && subnets.stream()
            .anyMatch(entry ->
                (entry.permissions() & permissions) != 0
                    && entry.subnet().contains(host.address()));
  }

  private static boolean matches(Id allowed, List<Id> caller) {
    return switch (allowed.getScheme()) {
      case "world" -> true;
      case "ip" -> false; // See allowsAddress.
      case "sasl" -> caller.contains(allowed) || caller.contains(SASL_SUPER);
      default -> caller.contains(allowed);
    };
  }

  /** Returns the entries. Only a caller with the permission ADMIN sees the hashes of passwords. */
  public List<ACL> shownTo(List<Id> caller) {
    return allows(Perms.ADMIN, caller) ? entries : entries.stream().map(Acl::withoutHash).toList();
  }

  private static ACL withoutHash(ACL entry) {
    return isDigest(entry.getId())
        ? new ACL(entry.getPerms(), new Id("digest", nameOf(entry.getId()) + ":x"))
        : entry;
  }
}
