package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.saber.tree.Acl;
import java.io.IOException;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;

/** Turns the credentials that one connection sends into identities. */
final class Authentication {

  private static final int MAX_IDENTITIES = 100;
  private static final int MAX_CREDENTIAL_BYTES = 4096;

  private final String superDigest;
  private final Id address;
  private final Set<Id> identities = new HashSet<>(2);

  Authentication(String superDigest, InetAddress address) {
    this.superDigest = superDigest;
    this.address = new Id("ip", address.getHostAddress());
    identities.add(this.address);
  }

  /** Returns the identities that an auth request proves; empty if the authentication fails. */
  List<Id> authenticate(Request request) {
    AuthPacket packet;
    try {
      packet = request.body().read(new AuthPacket());
    } catch (IOException malformed) {
      return List.of();
    }
    if (packet.getScheme().equals("ip")) {
      return List.of(address);
    }
    byte[] credentials = packet.getAuth();
    if (!packet.getScheme().equals("digest")
        || credentials == null
        || credentials.length > MAX_CREDENTIAL_BYTES) {
      return List.of();
    }
    Id user = Acl.user(credentials);
    boolean isSuper =
        MessageDigest.isEqual(user.getId().getBytes(UTF_8), superDigest.getBytes(UTF_8));
    List<Id> proven = isSuper ? List.of(Acl.SUPER_USER, user) : List.of(user);
    identities.addAll(proven);
    return identities.size() > MAX_IDENTITIES ? List.of() : proven;
  }

  /** Returns all identities so far, including those that the machine has not stored yet. */
  List<Id> identities() {
    return List.copyOf(identities);
  }
}
