package io.github.skywalker.paxos.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the warnings about addresses that other nodes cannot reach. */
final class AddressWarningsTest {

  private static Optional<String> warning(String... members) {
    return AddressWarnings.of(
        Member.parse(members[0]), Stream.of(members).map(Member::parse).toList(), "the option");
  }

  @Test
  void membersOnOneComputerAreFine() {
    assertEquals(
        Optional.empty(), warning("1=127.0.0.1:7001", "2=localhost:7002", "3=127.0.1.1:7003"));
    assertEquals(Optional.empty(), warning("1=[::1]:7001", "2=[::1]:7002"));
  }

  @Test
  void theAddressOfAllInterfacesIsReported() {
    assertTrue(warning("1=0.0.0.0:7001").orElseThrow().contains("NodeOptions.listen"));
    assertTrue(
        warning("1=[::]:7001")
            .orElseThrow()
            .endsWith("in the option, and set NodeOptions.listen to ::."));
  }

  @Test
  void aLoopbackAddressBesideMembersOnOtherComputersIsReported() {
    String warning = warning("1=127.0.1.1:7001", "2=192.0.2.7:7001").orElseThrow();

    assertTrue(warning.contains("2=192.0.2.7:7001 cannot connect to 1=127.0.1.1:7001"), warning);
  }
}
