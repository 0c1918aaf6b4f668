package io.github.skywalker.examples.saber.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ConfiguredServers;
import io.github.skywalker.examples.saber.testing.ConfiguredServers.Product;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.testing.TestStores;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.wire.Probe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLSocket;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that people bring along. The subclasses run each one on saber and on ZooKeeper. */
abstract class ZooCfgScenarios {

  static final String TWO =
      """
      server.0=localhost:{peer0}:{election0}
      server.1=localhost:{peer1}:{election1}
      """;

  @TempDir Path directory;

  abstract Product product();

  ConfiguredServers servers(String text) {
    return new ConfiguredServers(product(), directory, text);
  }

  private static String config(RawClient client) throws IOException {
    GetDataResponse node = client.call(Call.get(Tree.CONFIG)).data();
    assertEquals(node.getData().length, node.getStat().getDataLength());
    return new String(node.getData(), UTF_8);
  }

  private static List<String> whoIs(RawClient client) throws IOException {
    return client
        .succeed(new Call(OpCode.whoAmI, null))
        .body()
        .read(new WhoAmIResponse())
        .getClientInfo()
        .stream()
        .map(info -> info.getAuthScheme() + ":" + info.getUser())
        .sorted()
        .toList();
  }

  @Test
  void theConfigNodeHasOnlyTheClientAddressesOfTheServerLines() throws Exception {
    String text = TWO + "server.16=[::1]:{peer16}:{election16}:observer;{client16}";
    try (ConfiguredServers servers = servers(text).start(0, 1);
        RawClient client = RawClient.open(servers.address(0))) {
      String expected =
          """
          server.0=localhost:{peer0}:{election0}:participant
          server.16=[0:0:0:0:0:0:0:1]:{peer16}:{election16}:observer;0.0.0.0:{client16}
          server.1=localhost:{peer1}:{election1}:participant
          version=0\
          """;
      assertEquals(
          servers.fill(expected).lines().sorted().toList(),
          config(client).lines().sorted().toList());
      assertEquals(-1, client.call(Call.get(Tree.CONFIG)).data().getStat().getVersion());
    }
  }

  @Test
  void aSingleServerHasAnEmptyConfigNodeAndObeysSkipAcl() throws Exception {
    String text = "server.1=127.0.0.1:{peer}:{election}\nskipACL=yes\n-Djute.maxbuffer=50000000";
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient client = RawClient.open(servers.address(1))) {
      assertEquals("", config(client));
      assertEquals(
          new Stat(0, 0, 0, 0, 0, 0, -1, 0, 0, 0, 0),
          client.call(Call.get(Tree.CONFIG)).data().getStat());
      client.succeed(Call.createFor("/private", "digest", "ann:hash"));
      client.succeed(Call.set("/private", new byte[2 << 20]));
      assertEquals(2 << 20, client.call(Call.get("/private")).data().getData().length);
      assertEquals(List.of("ip:127.0.0.1"), whoIs(client));
      assertEquals(Code.INVALIDACL, client.call(Call.createFor("/sasl", "sasl", "ann")).code());
    }
  }

  @Test
  void reconfigChecksItsArgumentsBeforeThePermission() throws Exception {
    try (ConfiguredServers servers = servers(TWO + "reconfigEnabled=true").start(0, 1);
        RawClient client = RawClient.open(servers.address(1))) {
      Await.until("the list has a version", () -> !config(client).endsWith("version=0"));
      assertEquals(
          servers.fill(TWO).replace("\n", ":participant\n"),
          config(client).replaceAll("version=.*", ""));
      Function<String, Call> joining =
          line -> new Call(OpCode.reconfig, new ReconfigRequest(line, null, null, -1));
      assertEquals(Code.BADARGUMENTS, client.call(joining.apply("some thing")).code());
      String valid = servers.fill("server.2=localhost:{a}:{b}:observer;{c}");
      assertEquals(Code.NOAUTH, client.call(joining.apply(valid)).code());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-Dzookeeper."})
  void protectionsWorkAsEntriesAndAsProperties(String prefix) throws Exception {
    String text =
        """
        @enforce.auth.enabled=true
        @enforce.auth.schemes=digest
        @4lw.commands.whitelist=ruok, wchs
        @DigestAuthenticationProvider.digestAlg=SHA-256
        @DigestAuthenticationProvider.superDigest=\
        """
            + Acl.user("super:test".getBytes(UTF_8), "SHA-256").getId();
    try (ConfiguredServers servers = servers(text.replace("@", prefix)).start(1);
        RawClient anonymous = RawClient.open(servers.address(1));
        RawClient client = RawClient.open(servers.address(1))) {
      RawClient.Reply refusal = anonymous.call(Call.create("/anonymous", null));
      assertEquals(Code.SESSIONCLOSEDREQUIRESASLAUTH, refusal.code());
      assertEquals(0, refusal.header().getZxid());
      anonymous.expectEnd();

      client.succeed(Call.login("bob:word"));
      assertEquals(Code.NONODE, client.call(Call.get("/anonymous")).code());
      client.succeed(Call.createFor("/private", "digest", "ann:hash"));
      assertEquals(Code.NOAUTH, client.call(Call.get("/private")).code());
      client.succeed(Call.login("super:test"));
      client.succeed(Call.get("/private"));

      assertEquals("imok", Probe.ask(servers.address(1), "ruok"));
      assertEquals(
          "cons is not executed because it is not in the whitelist.\n",
          Probe.ask(servers.address(1), "cons"));
    }
  }

  private String jaas() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("jaas.conf"),
            """
            Server {
              org.apache.zookeeper.server.auth.DigestLoginModule required
              user_ann="secret" user_bob="word" user_root="key" user_super="top";
            };\
            """);
    return "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n"
        + ("-Djava.security.auth.login.config=" + file + "\n");
  }

  /** Logs in, and returns the code of the last reply. */
  private static Code sasl(RawClient client, String user, String password) throws IOException {
    return sasl(client, user, password, user);
  }

  private static Code sasl(RawClient client, String user, String password, String actsAs)
      throws IOException {
    CallbackHandler credentials =
        callbacks -> {
          for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
              name.setName(user);
            } else if (callback instanceof PasswordCallback secret) {
              secret.setPassword(password.toCharArray());
            } else if (callback instanceof RealmCallback realm) {
              realm.setText(realm.getDefaultText());
            }
          }
        };
    SaslClient mechanism =
        Sasl.createSaslClient(
            new String[] {"DIGEST-MD5"}, actsAs, "zookeeper", "zk-sasl-md5", null, credentials);
    for (byte[] token = new byte[0]; !mechanism.isComplete(); ) {
      RawClient.Reply reply = client.call(new Call(OpCode.sasl, new GetSASLRequest(token)));
      byte[] challenge = reply.body().read(new SetSASLResponse()).getToken();
      if (challenge == null) {
        return reply.code();
      }
      token = mechanism.evaluateChallenge(challenge);
    }
    return Code.OK;
  }

  @Test
  void saslUsersHaveTheNodesOfTheirAcls() throws Exception {
    try (ConfiguredServers servers = servers(jaas() + "superUser=root").start(1);
        RawClient ann = RawClient.open(servers.address(1));
        RawClient anonymous = RawClient.open(servers.address(1))) {
      assertEquals(Code.OK, sasl(ann, "ann", "secret"));
      assertEquals(List.of("ip:127.0.0.1", "sasl:ann"), whoIs(ann));
      ann.succeed(Call.createFor("/own", "auth", ""));
      assertEquals(
          List.of(new ACL(Perms.ALL, new Id("sasl", "ann"))),
          ann.succeed(new Call(OpCode.getACL, new GetACLRequest("/own")))
              .body()
              .read(new GetACLResponse())
              .getAcl());
      assertEquals(Code.NOAUTH, anonymous.call(Call.get("/own")).code());
      anonymous.succeed(Call.createFor("/gift", "sasl", "ann"));
      ann.succeed(Call.get("/gift"));

      for (String login : List.of("bob word NOAUTH", "root key OK", "super top OK")) {
        String[] words = login.split(" ", -1);
        try (RawClient other = RawClient.open(servers.address(1))) {
          assertEquals(Code.OK, sasl(other, words[0], words[1]));
          assertEquals(Code.valueOf(words[2]), other.call(Call.get("/own")).code(), login);
        }
      }
      try (RawClient impostor = RawClient.open(servers.address(1))) {
        assertEquals(Code.AUTHFAILED, sasl(impostor, "ann", "secret", "root"));
      }
      for (String user : List.of("ann", "nobody")) {
        try (RawClient wrong = RawClient.open(servers.address(1))) {
          assertEquals(Code.AUTHFAILED, sasl(wrong, user, "guess"));
          wrong.expectEnd();
        }
      }
    }
  }

  @Test
  void saslCanBeRequired() throws Exception {
    String text = jaas() + "sessionRequireClientSASLAuth=true\nallowSaslFailedClients=true";
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient ann = RawClient.open(servers.address(1));
        RawClient wrong = RawClient.open(servers.address(1));
        RawClient withDigest = RawClient.open(servers.address(1))) {
      assertEquals(Code.OK, sasl(ann, "ann", "secret"));
      ann.succeed(Call.create("/a", null));
      assertEquals(Code.SESSIONCLOSEDREQUIRESASLAUTH, sasl(wrong, "ann", "guess"));
      withDigest.succeed(Call.login("ann:secret"));
      assertEquals(Code.SESSIONCLOSEDREQUIRESASLAUTH, withDigest.call(Call.get("/a")).code());
    }
  }

  @Test
  void loginsCanBeDisabledOrAllowedToFail() throws Exception {
    String text =
        jaas()
            + """
            allowSaslFailedClients=true
            DigestAuthenticationProvider.enabled=false
            SASLAuthenticationProvider.superPassword=other
            """;
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient wrong = RawClient.open(servers.address(1));
        RawClient root = RawClient.open(servers.address(1))) {
      assertEquals(Code.OK, sasl(wrong, "ann", "guess"));
      assertEquals(List.of("ip:127.0.0.1"), whoIs(wrong));
      assertEquals(Code.AUTHFAILED, wrong.call(Call.login("ann:secret")).code());
      assertEquals(Code.OK, sasl(root, "super", "other"));
      assertEquals(List.of("ip:127.0.0.1", "sasl:super"), whoIs(root));
    }
  }

  /** Connects with TLS 1.2, in which a client learns during the handshake that it is refused. */
  private static SSLSocket handshake(TlsOptions files, InetSocketAddress server)
      throws IOException {
    SSLSocket socket =
        (SSLSocket)
            TlsFiles.read(files)
                .context()
                .getSocketFactory()
                .createSocket(server.getAddress(), server.getPort());
    try {
      socket.setSoTimeout(Await.LIMIT_SECONDS * 1000);
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.startHandshake();
      return socket;
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }

  @Test
  void keyStoresProtectTheSecurePortAndTheQuorum() throws Exception {
    TestAuthority forClients = new TestAuthority("clients");
    TestAuthority forServers = new TestAuthority("servers");
    String text =
        TWO
            + """
            serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
            secureClientPort={secure#}
            secureClientPortAddress=127.0.0.1
            sslQuorum=true
            X509AuthenticationProvider.superUser=CN=somebody
            """
            + TestStores.settings("ssl.", forClients, directory.resolve("a"), "PKCS12")
            + TestStores.settings("ssl.quorum.", forServers, directory.resolve("b"), "JKS");
    TlsOptions client = forClients.issue(directory.resolve("c"), List.of());
    TlsOptions peer = forServers.issue(directory.resolve("d"), List.of());
    try (ConfiguredServers servers = servers(text).start(0, 1);
        RawClient secure = new RawClient(handshake(client, servers.address("secure0")));
        RawClient plain = RawClient.open(servers.address(1))) {
      secure.requestSession(30_000).awaitSession();
      assertEquals(List.of("ip:127.0.0.1", "super:", "x509:CN=somebody"), whoIs(secure));
      secure.succeed(Call.createFor("/own", "auth", ""));
      secure.succeed(Call.get("/own"));
      plain.succeed(Call.SYNC);
      assertEquals(Code.NOAUTH, plain.call(Call.get("/own")).code());
      assertEquals(Code.INVALIDACL, plain.call(Call.createFor("/b", "x509", "no name")).code());
      assertFalse(Probe.isServing(servers.address("secure0")));

      // Each of these two trusts the server, and has a certificate of the other authority.
      var wrongClient = new TlsOptions(peer.certificate(), peer.key(), client.authority());
      var wrongPeer = new TlsOptions(client.certificate(), client.key(), peer.authority());
      assertThrows(IOException.class, () -> handshake(wrongClient, servers.address("secure0")));
      InetSocketAddress leader =
          servers.address(servers.mode(0).equals("leader") ? "peer0" : "peer1");
      handshake(peer, leader).close();
      assertThrows(IOException.class, () -> handshake(wrongPeer, leader));
    }
  }

  @Test
  void aUnifiedPortServesClientsWithAndWithoutTls() throws Exception {
    TestAuthority authority = new TestAuthority("clients");
    String text =
        """
        serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
        authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider
        client.portUnification=true
        """
            + TestStores.settings("ssl.", authority, directory.resolve("a"), "PKCS12");
    TlsOptions client = authority.issue(directory.resolve("b"), List.of());
    TlsOptions other = new TestAuthority("other").issue(directory.resolve("c"), List.of());
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient secure = new RawClient(handshake(client, servers.address(1)));
        RawClient plain = RawClient.open(servers.address(1))) {
      secure.requestSession(30_000).awaitSession();
      assertEquals(List.of("ip:127.0.0.1", "x509:CN=somebody"), whoIs(secure));
      assertEquals(List.of("ip:127.0.0.1"), whoIs(plain));
      secure.succeed(Call.createFor("/own", "auth", ""));
      secure.succeed(Call.get("/own"));
      assertEquals(Code.NOAUTH, plain.call(Call.get("/own")).code());

      var stranger = new TlsOptions(other.certificate(), other.key(), client.authority());
      assertThrows(IOException.class, () -> handshake(stranger, servers.address(1)));
    }
  }

  @Test
  void aLineMayEndInASemicolonAndABufferSizeWithAUnitIsIgnored() throws Exception {
    String text = "server.1=127.0.0.1:{peer}:{election};\n-Djute.maxbuffer=4M";
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient client = RawClient.open(servers.address(1))) {
      client.succeed(Call.create("/a", new byte[1_000_000]));
      assertThrows(IOException.class, () -> client.call(Call.set("/a", new byte[1 << 20])));
    }
  }

  @Test
  void anObserverServesClientsAndIsNotNeededForAMajority() throws Exception {
    String text =
        """
        standaloneEnabled=false
        server.1=127.0.0.1:{peer1}:{election1}
        server.2=127.0.0.1:{peer2}:{election2}:observer
        """;
    try (ConfiguredServers servers = servers(text).start(1);
        RawClient atVoter = RawClient.open(servers.address(1))) {
      atVoter.succeed(Call.create("/before", null));
      servers.start(2);
      assertEquals("observer", servers.mode(2));
      try (RawClient atObserver = RawClient.open(servers.address(2))) {
        atObserver.succeed(Call.watch("/before"));
        atObserver.succeed(Call.ephemeral("/observed"));
        atVoter.succeed(Call.set("/before", new byte[1]));
        assertTrue(atObserver.receive().isEvent());
        servers.stop(2);
        atVoter.succeed(Call.set("/observed", new byte[1]));
        servers.start(2);
        try (RawClient again = RawClient.resume(servers.address(2), atObserver.session(), 0)) {
          again.succeed(Call.set("/observed", new byte[2]));
          servers.stop(1);
          again.expectEnd();
        }
      }
    }
  }

  static RawClient readOnly(InetSocketAddress server, long session, byte[] password)
      throws IOException {
    return new RawClient(server).connect(new ConnectRequest(0, 0, 40_000, session, password, true));
  }

  @Test
  void aServerWithoutAMajorityServesReadsToClientsThatAskForIt() throws Exception {
    String text =
        TWO
            + "-Dreadonlymode.enabled=true\n"
            + "localSessionsEnabled=true\n"
            + "localSessionsUpgradingEnabled=true";
    try (ConfiguredServers servers = servers(text).start(0, 1);
        RawClient owner = RawClient.open(servers.address(0))) {
      owner.succeed(Call.ephemeral("/lock"));
      owner.succeed(
          Call.createFor("/private", "digest", Acl.user("ann:secret".getBytes(UTF_8)).getId()));
      assertEquals("rw", Probe.ask(servers.address(0), "isro"));
      servers.stop(1);
      owner.expectEnd();
      Await.until("the server is read-only", () -> servers.mode(0).equals("read-only"));
      assertEquals("ro", Probe.ask(servers.address(0), "isro"));

      ConnectResponse old = owner.session();
      try (RawClient writer = new RawClient(servers.address(0)).requestSession(30_000);
          RawClient locker = readOnly(servers.address(0), old.getSessionId(), old.getPasswd());
          RawClient reader = readOnly(servers.address(0), 0, new byte[16]).awaitSession()) {
        writer.expectEnd();
        locker.expectEnd();
        assertTrue(reader.session().getReadOnly());
        reader.succeed(Call.get("/lock"));
        assertEquals(Code.NOAUTH, reader.call(Call.get("/private")).code());
        reader.succeed(Call.login("ann:secret"));
        reader.succeed(Call.get("/private"));
        for (Call call : List.of(Call.create("/a", null), Call.SYNC, Call.multi(List.of()))) {
          assertEquals(Code.NOTREADONLY, reader.call(call).code());
        }
        servers.start(1);
        reader.expectEnd();
      }
    }
  }
}
