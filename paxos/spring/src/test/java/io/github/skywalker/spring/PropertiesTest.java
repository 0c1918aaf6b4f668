package io.github.skywalker.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Jvm;
import java.io.File;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** Wrong properties, and missing libraries. */
@Tag("extended")
@Tag("real-time")
class PropertiesTest {
  @TempDir Path directory;

  private Applications applications;

  @BeforeEach
  void prepare() {
    applications = new Applications(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    applications.close();
  }

  private void assertRefused(List<String> properties, String name, String reason) {
    Throwable refusal = assertThrows(RuntimeException.class, () -> applications.start(properties));
    String messages =
        Stream.iterate(refusal, Objects::nonNull, Throwable::getCause)
            .map(Throwable::getMessage)
            .collect(Collectors.joining("\n"));
    assertTrue(messages.contains(name) && messages.contains(reason), messages);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zone=a",
        "join=",
        "join=${UNSET:}",
        "join=${UNSET:},${UNSET:}",
        "join=${UNSET:},127.0.0.1:1",
        "client=true",
        "ephemeral=true",
        "address=a:1"
      })
  void aMissingOrEmptyJoinNeverLetsAProcessRunAlone(String property) {
    assertRefused(List.of("skywalker." + property), "skywalker.join", "skywalker.join=alone");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          skywalker.adress=a:1                  | skywalker.adress             | unbound
          skywalker.address=a                   | skywalker.address            | host:port
          skywalker.listen=7001                 | skywalker.listen             | host:port
          skywalker.join=a:1,b                  | skywalker.join               | host:port
          skywalker.cluster-name=               | skywalker.cluster-name       | skywalker.cluster-name must
          skywalker.join=alone,a:1              | skywalker.join               | host:port
          skywalker.zone=                       | skywalker.zone               | length
          skywalker.may-found=perhaps           | skywalker.may-found          | perhaps
          skywalker.max-clients=-1              | skywalker.max-clients        | at least 0
          skywalker.replicas=10                 | skywalker.replicas           | 1 to 9
          skywalker.groups.a=ledger             | skywalker.groups.a           | No GroupType bean
          skywalker.coordination.group=         | skywalker.coordination.group | length
          skywalker.coordination.lease=10       | skywalker.coordination.lease | 100 ms and 1 hour
          skywalker.coordination.longest-lease=2h| coordination.longest-lease  | 0, or between 100 ms and 1 hour
          skywalker.coordination.tokens-above=-1| coordination.tokens-above    | between 0
          skywalker.tls.key=node.key            | skywalker.tls.certificate    | missing
          skywalker.tls.certificate=node.pem    | skywalker.tls.certificate    | does not exist
          skywalker.tls.folder=missing          | skywalker.tls.folder         | does not exist
          skywalker.tls.allow-plain=true        | skywalker.tls.allow-plain    | needs skywalker.tls.folder
          skywalker.listen=192.0.2.1:1          | skywalker.tls.folder         | skywalker.trusted-network
          skywalker.listen=192.0.2.1:1          | skywalker.cluster-name       | needs a name
          skywalker.admin=127.0.0.1:9001        | skywalker.admin              | unbound
          skywalker.admin.address=9001          | skywalker.admin.address      | host:port
          """)
  void aWrongPropertyIsNamed(String property, String name, String reason) {
    assertRefused(
        applications.ofNode(0, "skywalker.coordination.lease=100ms", property), name, reason);
  }

  @Test
  void aNodeNeedsItsAddressAndItsDirectory() {
    assertRefused(
        List.of(applications.join(), "skywalker.address=" + applications.addresses.get(0)),
        "skywalker.data-directory",
        "missing");
    assertRefused(
        List.of(applications.join(), "skywalker.data-directory=" + directory),
        "skywalker.address",
        "missing");
  }

  @Test
  void aDirectoryInUseIsNamed() {
    applications.start(applications.ofNode(0, "skywalker.coordination.lease=100ms"));
    assertRefused(
        applications.ofNode(0, "skywalker.address=" + applications.addresses.get(1)),
        "skywalker.data-directory",
        "node-0");
  }

  /** Prints its temporary directory, and a value from its map. */
  @EnableAutoConfiguration
  static class Plain {
    public static void main(String[] args) {
      try (ConfigurableApplicationContext application = SpringApplication.run(Plain.class, args)) {
        SharedMap map = application.getBean(SharedMap.class);
        map.put("directory", application.getBean(DataDirectory.class).path().toString()).join();
        System.out.println("directory: " + map.get("directory").join().orElseThrow().value());
      }
    }
  }

  private static Jvm withoutOptionalLibraries(String... arguments) {
    Pattern optional = Pattern.compile("shedlock|actuator|boot-health|boot-.*micrometer|admin");
    return Jvm.of(Plain.class, (Object[]) arguments)
        .arguments(List.of("--" + Applications.ALONE))
        .classPath(
            Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator, -1))
                .filter(entry -> !optional.matcher(entry).find())
                .collect(Collectors.joining(File.pathSeparator)));
  }

  @Test
  void anApplicationWithOnePropertyAndNoOptionalLibrariesRunsAndLeavesNoFiles() throws Exception {
    String log = withoutOptionalLibraries().run(directory.resolve("log"));

    assertTrue(log.contains("this process runs alone"), log);
    String line =
        log.lines().filter(each -> each.startsWith("directory: ")).findAny().orElseThrow();
    assertFalse(Files.exists(Path.of(line.substring("directory: ".length()))));
  }

  @Test
  void theAdminPortNamesItsMissingLibrary() throws Exception {
    Path log = directory.resolve("log");
    Process process =
        withoutOptionalLibraries("--skywalker.admin.address=" + Applications.freeAddress())
            .start(log);

    assertEquals(1, process.waitFor());
    String text = Files.readString(log);
    assertTrue(text.contains("APPLICATION FAILED TO START"), text);
    assertTrue(text.contains("Add the dependency io.github.skywalker:skywalker-admin"), text);
  }

  @Test
  void onlyAMisspeltVariableStopsTheStart() throws Exception {
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        withoutOptionalLibraries("--skywalker.zone=${SKYWALKER_RACK}")
            .options("-Dskywalker.zome=a", "-Dskywalker.version=1", "-Dskywalker.maxClients=1")
            .builder();
    builder
        .environment()
        .putAll(
            Map.of(
                "SKYWALKER_ADMIN", Applications.freeAddress(),
                "SKYWALKER_CLUSTER_NAME", "a",
                "SKYWALKER_COORDINATION_TOKENSABOVE", "1",
                "SKYWALKER_GROUPS_NORTH", "skywalker-coordination",
                "SKYWALKER_RACK", "a",
                "SKYWALKER_SERVICE_HOST", "a",
                "SKYWALKER_PORT", "a",
                "SKYWALKER_JION", "a"));
    int status = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();

    String text = Files.readString(log);
    assertEquals(1, status, text);
    assertTrue(text.contains("name no property: [SKYWALKER_JION, skywalker.zome]."), text);
  }

  @Test
  void anEmptyVariableDoesNotFallBackOnAFileThatSaysAlone() throws Exception {
    Path file = Files.writeString(directory.resolve("own.properties"), Applications.ALONE);
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        Jvm.of(Plain.class, "--spring.config.location=" + file.toUri()).builder();
    builder.environment().put("SKYWALKER_JOIN", "");
    assertEquals(
        1, builder.redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor());
    assertTrue(Files.readString(log).contains("It is missing or empty"), Files.readString(log));
  }

  @Test
  void theAdminPortAnswersToItsFurtherNames() throws Exception {
    AdminServer server =
        applications
            .start(
                List.of(
                    Applications.ALONE,
                    "skywalker.admin.address=" + Applications.freeAddress(),
                    "skywalker.admin.host-names=peers,peers.shop"))
            .getBean(AdminServer.class);

    assertTrue(answerTo(server, "peers.shop").startsWith("HTTP/1.1 200"));
    String refusal = answerTo(server, "other");
    assertTrue(refusal.contains("the property skywalker.admin.host-names."), refusal);
  }

  private static String answerTo(AdminServer server, String host) throws Exception {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      String request = "GET /health/live HTTP/1.1\r\nHost: " + host + "\r\nConnection: close";
      socket.getOutputStream().write((request + "\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void onlyAnApplicationThatRunsAloneAvoidsAnAdminPortInUse() {
    String admin = "skywalker.admin.address=" + Applications.freeAddress();
    AdminServer first =
        applications.start(List.of(Applications.ALONE, admin)).getBean(AdminServer.class);
    AdminServer second =
        applications.start(List.of(Applications.ALONE, admin)).getBean(AdminServer.class);
    assertNotEquals(first.address().getPort(), second.address().getPort());
    assertEquals(first.address().getAddress(), second.address().getAddress());
    assertRefused(applications.ofNode(0, admin), "skywalker.admin.address", "Cannot listen");
  }
}
