package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.saber.config.AccessRules;
import io.github.skywalker.examples.saber.tree.Acl;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.jspecify.annotations.Nullable;

/**
 * Turns the credentials of one connection into identities. Guarded by the monitor of {@code
 * SaberMachine}.
 */
final class Authentication {

  private static final int MAX_IDENTITIES = 100;
  private static final int MAX_CREDENTIAL_BYTES = 4096;

  private final AccessRules rules;
  private final Id address;
  private final Set<Id> identities = new LinkedHashSet<>(2);

  /** The identities that no auth request has proven, until they are sent to the machine. */
  private final List<Id> unstored = new ArrayList<>();

  private boolean isSufficient;
  private @Nullable Id certificate;
  private @Nullable SaslExchange sasl;

  Authentication(AccessRules rules, InetAddress address) {
    this.rules = rules;
    this.address = new Id("ip", address.getHostAddress());
    isSufficient = rules.requiredSchemes().isEmpty();
    add(this.address);
    if (rules.skipsAcls()) {
      unstored.add(Acl.SUPER_USER);
      add(Acl.SUPER_USER);
    }
    Acl.OPTIONAL_SCHEMES.stream()
        .filter(rules.schemes()::contains)
        .forEach(scheme -> unstored.add(Acl.permitFor(scheme)));
  }

  private void add(Id identity) {
    identities.add(identity);
    isSufficient |= rules.requiredSchemes().contains(identity.getScheme());
  }

  private void grant(Id user, boolean isSuper) {
    List<Id> proven = isSuper ? List.of(user, Acl.SUPER_USER) : List.of(user);
    proven.forEach(this::add);
    unstored.addAll(proven);
  }

  /** Whether the client has the identity that the settings require for this type of request. */
  boolean permits(int type) {
    return isSufficient || type == OpCode.auth || type == OpCode.sasl;
  }

  /** Adds the subject of the certificate that the client has shown in its handshake. */
  void certify(X500Principal subject) {
    String name = subject.getName();
    certificate = new Id("x509", name);
    grant(certificate, !name.isEmpty() && name.equals(rules.x509SuperUser()));
  }

  /** Returns the identities that an auth request proves; empty if the authentication fails. */
  List<Id> authenticate(AuthPacket packet) {
    List<Id> proven =
        switch (packet.getScheme()) {
          case "ip" -> List.of(address);
          case "x509" -> certificate == null ? List.of() : List.of(certificate);
          case "digest" -> digest(packet.getAuth());
          default -> List.of();
        };
    proven.forEach(this::add);
    return identities.size() > MAX_IDENTITIES ? List.of() : proven;
  }

  private List<Id> digest(byte @Nullable [] credentials) {
    if (!rules.schemes().contains("digest")
        || credentials == null
        || credentials.length > MAX_CREDENTIAL_BYTES) {
      return List.of();
    }
    Id user = Acl.user(credentials, rules.digestAlgorithm());
    boolean isSuper =
        MessageDigest.isEqual(user.getId().getBytes(UTF_8), rules.superDigest().getBytes(UTF_8));
    return isSuper ? List.of(Acl.SUPER_USER, user) : List.of(user);
  }

  /** Takes the next step of a SASL login. The connection must end unless the code is OK. */
  Answer sasl(GetSASLRequest request) {
    byte[] token = request.getToken();
    try {
      return new Answer(Code.OK, new SetSASLResponse(respond(token == null ? new byte[0] : token)));
    } catch (SaslException failure) {
      Code code =
          rules.requiredSchemes().contains("sasl")
              ? Code.SESSIONCLOSEDREQUIRESASLAUTH
              : rules.keepsFailedSaslClients() ? Code.OK : Code.AUTHFAILED;
      return new Answer(code, new SetSASLResponse(null));
    }
  }

  private byte @Nullable [] respond(byte[] token) throws SaslException {
    Map<String, String> passwords = rules.saslPasswords().orElse(null);
    if (passwords == null) {
      return null; // As in ZooKeeper: the client decides whether it continues without the login.
    }
    if (token.length > MAX_CREDENTIAL_BYTES) {
      throw new SaslException("the token is too large");
    }
    if (sasl == null) {
      sasl = new SaslExchange(passwords);
    }
    byte[] response = sasl.respond(token);
    String user = sasl.provenUser();
    if (user != null) {
      grant(new Id("sasl", user), rules.saslSuperUsers().contains(user));
    }
    return response;
  }

  /** Returns the identities that the machine must store before the next request, once. */
  List<Id> takeUnstored() {
    if (unstored.isEmpty()) {
      return List.of();
    }
    List<Id> taken = List.copyOf(unstored);
    unstored.clear();
    return taken;
  }

  /** Returns all identities so far, including those that the machine has not stored yet. */
  List<Id> identities() {
    return List.copyOf(identities);
  }

  /** Whether {@code whoAmI} lists an identity. Those that only stand for a setting are left out. */
  boolean isShown(Id identity) {
    return !Acl.isPermit(identity) && !(rules.skipsAcls() && identity.equals(Acl.SUPER_USER));
  }
}
