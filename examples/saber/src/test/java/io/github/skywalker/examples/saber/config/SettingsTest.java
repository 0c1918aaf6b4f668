package io.github.skywalker.examples.saber.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files in the format of {@code zoo.cfg}. */
class SettingsTest {

  @TempDir Path directory;

  private final ConfigFile file = new ConfigFile();

  private Settings read(String text, Charset charset) throws IOException {
    file.load(
        Files.writeString(directory.resolve("zoo.cfg"), text + "\ndataDir=" + directory, charset));
    return Settings.of(file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "ISO-8859-1"})
  void aFileInAnotherEncodingIsNamed(String encoding) {
    String message =
        assertThrows(IOException.class, () -> read("# Größe", Charset.forName(encoding)))
            .getMessage();
    assertTrue(message.contains(".cfg is not text in UTF-8"), message);
  }

  @Test
  void aJaasFileIsReadAsEditorsSaveIt() throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("jaas.conf"),
            """
            \uFEFF// users\r
            Server {\r
             a.DigestLoginModule required user_ada="grün";\r
            };\r
            """);
    Settings settings = read("java.security.auth.login.config=" + jaas, UTF_8);
    assertEquals(Optional.of(Map.of("ada", "grün")), settings.access().saslPasswords());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\uFEFF"})
  void aFileOfZooKeeperIsReadAndSettingsWithoutEffectAreNamed(String mark) throws IOException {
    Files.writeString(directory.resolve("myid"), mark + "2\r\n");
    String text =
        """
        tickTime = 3000
        # Größe
        initLimit=10
        autopurge.purgeInterval=1
        clientPort=2281
        jute.maxbuffer=0x200000
        server.1=[::1]:2888:3888:participant;[::1]:2181
        server.2=127.0.0.1:2889:3889
        server.3=127.0.0.1:2890:3890;2183
        """;
    Settings settings = read(mark + text.replace("\n", " \r\n"), UTF_8);
    assertEquals(
        "[1=[::1]:2888, 2=127.0.0.1:2889, 3=127.0.0.1:2890]", settings.members().toString());
    assertEquals("127.0.0.1:2889:3889:participant", settings.self().addresses());
    assertEquals(new ClientAddresses("0.0.0.0", 2281, "0.0.0.0", 0), settings.clientAddresses());
    assertEquals(6000, settings.minSessionTimeout());
    assertEquals(60_000, settings.maxSessionTimeout());
    assertEquals(2 << 20, settings.maxRequestBytes());
    assertEquals(List.of("autopurge.purgeInterval", "initLimit"), file.withoutEffect());
  }

  @Test
  void theServersCanBeInADynamicFile() throws IOException {
    Path dynamic =
        Files.writeString(directory.resolve("dynamic"), "server.7=127.0.0.1:2888:3888;2999");
    assertEquals(
        2999, read("myid=7\ndynamicConfigFile=" + dynamic, UTF_8).clientAddresses().port());
  }

  @ParameterizedTest
  @CsvSource({";, 2181", ":participant;, 2181", ";2999;, 2999"})
  void aServerLineMayEndInASemicolon(String end, int clientPort) throws IOException {
    Settings settings = read("myid=1\nserver.1=127.0.0.1:2888:3888" + end, UTF_8);
    assertEquals(clientPort, settings.clientAddresses().port());
  }

  @Test
  void aBufferSizeWithAUnitAndAUnifiedPortWithoutAKeyGiveWarnings() throws IOException {
    Settings settings = read("jute.maxbuffer=4M\nclient.portUnification=true", UTF_8);
    assertEquals(0xfffff, settings.maxRequestBytes());
    assertFalse(settings.unifiesPort());
    assertEquals(
        List.of(
            "client.portUnification has no effect without ssl.keyStore.location.",
            "jute.maxbuffer=4M has no effect, as in ZooKeeper: the limit stays at 1048575 bytes."
                + " Give a number of bytes without a unit, such as 4194304."),
        file.warnings());
  }

  @Test
  void aWitnessIsAFounderThatClientsDoNotSeeAndSaberDoesNotRun() throws IOException {
    String lines = "server.1=127.0.0.1:2888:3888\nserver.2=127.0.0.1:2889:witness\n";
    Settings settings = read(lines + "myid=1", UTF_8);
    assertEquals(
        List.of(false, true), settings.members().stream().map(settings::isWitness).toList());
    assertEquals("server.1=127.0.0.1:2888:3888:participant\nversion=0", settings.published());
    anInvalidSettingIsNamed(
        lines + "myid=2",
        "skywalker witness --cluster saber --id 2 --members 1=127.0.0.1:2888,2=127.0.0.1:2889");
  }

  @Test
  void aFileWithoutServersDescribesASingleServer() throws IOException {
    assertEquals("[1=127.0.0.1:1181]", read("", UTF_8).members().toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          clientPort=70000           | clientPort must be a number from 1 to 65535; got "70000"
          tickTime=2s                | tickTime must be a number
          maxSessionTimeout=100      | maxSessionTimeout must be a number from 4000
          digestCount=0              | digestCount must be a number from 1
          reconfigEnabled=yes        | must be true or false
          server.1=host              | server.1=host must have the form
          server.1=host:1:2:observer | All server.N lines are observers
          server.1=host:1:2:witness  | All server.N lines are observers or witnesses
          server.1=host:1:2          | The id of this server is missing
          sslQuorum=true             | sslQuorum needs the setting ssl.quorum.keyStore.location
          secureClientPort=2281      | secureClientPort needs the setting ssl.keyStore.location
          """)
  void anInvalidSettingIsNamed(String line, String expected) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> read(line, UTF_8)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quorum.auth.enableSasl=true              | does not support quorum.auth.enableSasl
          quorum.auth.serverRequireSasl=true       | does not support quorum.auth.serverRequireSasl
          audit.enable=true                        | no audit log
          enforceQuota=true                        | no quotas
          ensembleAuthName=a                       | does not support ensembleAuthName
          authProvider.1=org.example.Tokens        | authProvider.1=org.example.Tokens
          ssl.authProvider=tokens                  | ssl.authProvider=tokens
          enforce.auth.enabled=true                | Name some of these in enforce.auth.schemes
          enforce.auth.enabled=yes                 | must be true or false
          sessionRequireClientSASLAuth=true        | sasl needs java.security.auth.login.config
          sasl.serverconfig=Mine                   | needs a JAAS file
          DigestAuthenticationProvider.digestAlg=x | must be a hash function
          """)
  void aProtectionThatCannotBeObeyedStopsTheStartAsEntryAndAsProperty(
      String line, String expected) {
    anInvalidSettingIsNamed(line, expected);
    Properties system = new Properties();
    system.setProperty("zookeeper." + line.split("=", 2)[0], line.split("=", 2)[1]);
    ConfigFile other = new ConfigFile();
    other.loadProperties(system);
    other.set("dataDir", directory.toString());
    String message =
        assertThrows(IllegalArgumentException.class, () -> Settings.of(other)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void theFileTakesPrecedenceOverPropertiesAndOtherPropertiesAreLeftOut() throws IOException {
    Properties system = new Properties();
    system.putAll(
        Map.of(
            "zookeeper.snapCount", "7",
            "zookeeper.digestCount", "8",
            "zookeeper.server.realm", "EXAMPLE.ORG",
            "jute.maxbuffer", "50000000",
            "tickTime", "10"));
    file.loadProperties(system);
    Settings settings = read("snapCount=9\nskipACL=true", UTF_8);
    assertEquals(9, settings.checkpointInstances());
    assertEquals(8, settings.digestInstances());
    assertEquals(4000, settings.minSessionTimeout());
    assertEquals(Settings.MAX_REQUEST_BYTES, settings.maxRequestBytes());
    assertFalse(settings.access().skipsAcls());
    assertEquals(List.of("server.realm"), file.withoutEffect());
    assertEquals(
        List.of(
            "skipACL=true has no effect, as in ZooKeeper. Only \"yes\" skips ACLs.",
            "jute.maxbuffer is 50000000, but saber accepts requests of at most 15728640 bytes (15"
                + " MiB)."),
        file.warnings());
  }

  @Test
  void aWildcardInTheOwnLineIsListenedOnAndPublishedButNotAdvertised() throws IOException {
    Settings settings =
        read("myid=0\nserver.0=0.0.0.0:2888:3888\nserver.1=127.0.0.1:2889:3889", UTF_8);
    assertEquals(new InetSocketAddress("0.0.0.0", 2888), settings.listen());
    assertTrue(InetAddress.getByName(settings.self().host()).isLoopbackAddress());
    assertTrue(settings.members().contains(settings.self().member()));
    assertEquals(0, ServerLine.idOf(settings.self().member().nodeId()));
    assertTrue(settings.published().startsWith("server.0=0.0.0.0:2888:3888:participant\n"));
  }

  @Test
  void theHttpPortOpensOnlyIfASettingAsksForIt() throws IOException {
    assertEquals(Optional.empty(), read("", UTF_8).adminServer());
    Settings settings = read("admin.commandURL=zk/", UTF_8);
    assertEquals(Optional.of(new InetSocketAddress("0.0.0.0", 8080)), settings.adminServer());
    assertEquals("/zk", settings.commandUrl());
    anInvalidSettingIsNamed("admin.forceHttps=true", "does not support admin.forceHttps");
    assertEquals(Optional.empty(), read("admin.enableServer=false", UTF_8).adminServer());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Server { com.sun.security.auth.module.Krb5LoginModule required; }; | no Kerberos
          Server { user_ann="secret" };                                      | is not a JAAS file
          """)
  void aJaasFileWithoutUsableUsersStopsTheStart(String content, String expected)
      throws IOException {
    Path jaas = Files.writeString(directory.resolve("jaas.conf"), content);
    String message =
        assertThrows(Exception.class, () -> read("java.security.auth.login.config=" + jaas, UTF_8))
            .getMessage();
    assertTrue(message.contains(expected) && !message.contains("secret"), message);
  }

  @Test
  void aJaasFileNeedsTheSectionOfTheServerOnlyIfASettingNamesIt() throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("jaas.conf"), "Client { a.DigestLoginModule required; };");
    Settings settings = read("java.security.auth.login.config=" + jaas, UTF_8);
    assertEquals(Optional.empty(), settings.access().saslPasswords());
    assertTrue(file.warnings().get(0).contains("clients cannot log in"));
    anInvalidSettingIsNamed("sasl.serverconfig=Mine", "has no section Mine");
  }

  @Test
  void aNodeThatWasRestoredIntoTheDataDirectoryItselfIsRefused() throws IOException {
    Files.createFile(directory.resolve("node.meta"));

    Exception refused =
        assertThrows(IllegalArgumentException.class, () -> read("", StandardCharsets.UTF_8));

    assertTrue(refused.getMessage().contains("Move its content there"), refused.getMessage());
  }
}
