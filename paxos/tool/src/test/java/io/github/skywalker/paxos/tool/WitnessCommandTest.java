package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the command line of a witness, without starting a node. */
class WitnessCommandTest {

  private static final String FOUNDER = "--id 3 --members 1=127.0.0.1:7001,3=127.0.0.1:7003";
  private static final String JOINER = "--join 127.0.0.1:7001 --address 127.0.0.1:7003 --zone c";

  @TempDir Path directory;

  private String[] words(String line) {
    String full = line.replace("FOUNDER", FOUNDER).replace("JOINER", JOINER);
    return Stream.concat(
            Stream.of("witness", "--data", directory.resolve("data").toString()),
            Stream.of(full.split(" ")))
        .toArray(String[]::new);
  }

  private NodeOptions options(String line) throws IOException {
    CommandLine program = Main.program(null);
    program.parseArgs(words(line));
    return program.getSubcommands().get("witness").<WitnessCommand>getCommand().options();
  }

  @Test
  void aStaticWitnessHasTheOtherNodesAsSeeds() throws IOException {
    NodeOptions founder =
        options("FOUNDER --cluster shop --listen 127.0.0.2 --lease-ms 500 --max-log-mb 8192");
    assertTrue(founder.witness());
    assertEquals(Member.parse("3=127.0.0.1:7003"), founder.self());
    assertEquals(List.of(Member.parse("1=127.0.0.1:7001")), founder.seeds());
    assertEquals("shop", founder.clusterName());
    assertEquals(new InetSocketAddress("127.0.0.2", 7003), founder.listen());
    assertEquals(Duration.ofMillis(500), founder.lease());
    assertEquals(8L << 30, founder.maxLogBytes());

    NodeOptions follower = options("--id 3 --address 127.0.0.1:7003 --follow 1=127.0.0.1:7001");
    assertEquals(founder.self(), follower.self());
    assertEquals(founder.seeds(), follower.seeds());
  }

  @Test
  void aManagedWitnessHasAZoneAndJoinAddresses() throws IOException {
    ManagedOptions managed = options("JOINER --join-only").managed().orElseThrow();
    assertEquals("c", managed.zone());
    assertEquals(Address.parseAll("127.0.0.1:7001"), managed.join());
    assertEquals(Optional.of(false), managed.mayFound());
    assertEquals(Optional.empty(), options("JOINER").managed().orElseThrow().mayFound());
    assertEquals(
        Optional.of(true), options("JOINER --may-found").managed().orElseThrow().mayFound());
  }

  @Test
  void aLaterStartTakesTheNameOfTheClusterFromTheDirectory() throws IOException {
    DataPaths.format(directory.resolve("data"), "shop", 3);
    assertEquals("shop", options("FOUNDER").clusterName());
  }

  @Test
  void beyondLoopbackAWitnessNeedsTlsOrATrustedNetwork() throws IOException {
    String line = "FOUNDER --cluster shop --listen 192.0.2.1";
    StringWriter err = new StringWriter();
    assertEquals(1, Main.program(null).setErr(new PrintWriter(err)).execute(words(line)));
    assertTrue(err.toString().contains("--trusted-network"), err::toString);
    assertFalse(Files.exists(directory.resolve("data")));

    assertTrue(options(line + " --trusted-network").trustedNetwork());
    assertTrue(options(line + " --tls tls --tls-allow-plain").tlsAllowPlain());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --cluster shop                                | Give --id
          --id 3                                        | Give either --members
          --id 3 --follow 1=127.0.0.1:7001              | both --follow and --address
          --id 3 --members 1=127.0.0.1:7001             | --members has no node 3
          --id 3 --members 3=127.0.0.1:7003             | needs other nodes
          --id 1 --address [::1]:1 --follow 1=[::1]:2   | new --id
          FOUNDER --members 3=127.0.0.1:7004            | same node id
          FOUNDER --zone c                              | need --join
          JOINER --id 3                                 | --join replaces
          --join 127.0.0.1:7001 --zone c                | --join needs --address and --zone
          FOUNDER --max-log-mb 100                      | at least 512
          FOUNDER --segment-mb 4096                     | --segment-mb must be between
          FOUNDER --lease-ms 0                          | --lease-ms must be between
          FOUNDER --listen :x                           | --listen must be
          FOUNDER --tls-cert cert.pem                   | all of --tls-cert
          FOUNDER --tls tls --tls-ca ca.pem             | --tls replaces all three
          FOUNDER --tls-cluster shop                    | --tls-cluster needs
          FOUNDER --admin-port 0                        | --admin-port must be
          """)
  void wrongArgumentsAreExplainedBeforeAnythingIsCreated(String line, String explanation) {
    StringWriter err = new StringWriter();
    assertEquals(2, Main.program(null).setErr(new PrintWriter(err)).execute(words(line)));
    assertTrue(err.toString().contains(explanation), err::toString);
    assertFalse(Files.exists(directory.resolve("data")));
  }
}
