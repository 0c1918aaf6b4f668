package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the options that set several values at once. */
class OptionsTest {

  private static final List<Member> MEMBERS =
      List.of(Member.parse("1=127.0.0.1:7001"), Member.parse("2=127.0.0.1:7002"));

  @Test
  void onlyANodeOnLoopbackFoundsAClusterByDefault() {
    Function<String, NodeOptions.Builder> at =
        address ->
            NodeOptions.builder()
                .dataDirectory(Path.of("unused"))
                .managed(ManagedOptions.builder().address(address).join(address).build());

    assertTrue(at.apply("127.0.0.1:1").build().mayFound());
    assertFalse(at.apply("127.0.0.1:1").mayFound(false).build().mayFound());
    assertFalse(at.apply("127.0.0.1:1").listen(new InetSocketAddress(1)).build().mayFound());
    assertFalse(at.apply("192.0.2.1:1").build().mayFound());
    assertFalse(
        at.apply("192.0.2.1:1")
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))
            .build()
            .mayFound(),
        "behind a proxy");
    assertTrue(at.apply("192.0.2.1:1").mayFound(true).build().mayFound());
  }

  @Test
  void foundingMembersSetTheFoundingMembership() {
    assertEquals(Optional.of(Membership.founding(MEMBERS)), group(0).membership());
    assertThrows(
        IllegalArgumentException.class, () -> GroupOptions.builder(0).foundingMembers(List.of()));
  }

  @Test
  void severalGroupsAreAddedToEarlierOnes() {
    List<GroupOptions> groups = List.of(group(0), group(1), group(2));
    NodeOptions.Builder node =
        NodeOptions.builder()
            .self(MEMBERS.get(0))
            .dataDirectory(Path.of("unused"))
            .group(groups.get(0))
            .groups(groups.subList(1, 3));
    assertEquals(groups, node.build().groups());
    node.groups(groups.subList(0, 1));
    assertThrows(IllegalArgumentException.class, node::build);
  }

  @Test
  void connectionLoopsFollowTheGroupLoopsOfALargeMachine() {
    NodeOptions.Builder node =
        NodeOptions.builder().self(MEMBERS.get(0)).dataDirectory(Path.of("unused"));
    assertEquals(0, node.groupLoops(3).build().connectionLoops());
    assertEquals(4, node.groupLoops(4).build().connectionLoops());
    assertEquals(16, node.groupLoops(64).build().connectionLoops());
    assertEquals(0, node.polling(Duration.ofMillis(1)).build().connectionLoops());
    assertEquals(2, node.connectionLoops(2).build().connectionLoops());
  }

  @Test
  void aTlsProviderExcludesTlsFiles() {
    NodeOptions.Builder node =
        NodeOptions.builder()
            .self(MEMBERS.get(0))
            .dataDirectory(Path.of("unused"))
            .tlsProvider((isClient, peer) -> null);
    node.build();
    node.tls(new TlsOptions(Path.of("a"), Path.of("b"), Path.of("c")));
    assertThrows(IllegalArgumentException.class, node::build);
  }

  private static GroupOptions group(int id) {
    return GroupOptions.builder(id)
        .foundingMembers(MEMBERS)
        .machine(execution -> execution.group())
        .build();
  }

  @Test
  void aManagedNodeNeedsAnAddressAndRoomForTheCatalog() {
    ManagedOptions.Builder managed = ManagedOptions.builder().join(" db1:7001, [::1]:7002 ");
    NodeOptions.Builder node =
        NodeOptions.builder().dataDirectory(Path.of("data")).managed(managed.build());
    assertThrows(IllegalArgumentException.class, node::build);

    node.managed(managed.address("db4:7001").build());
    assertEquals(new Member(7, "db4", 7001), node.build().withNodeId(7).self());
    assertThrows(IllegalArgumentException.class, node.maxPendingBytes(1000)::build);
  }

  @Test
  void rareOptionsAreKeptAndTheirRangesAreChecked() {
    NodeOptions.Builder node =
        NodeOptions.builder()
            .self(MEMBERS.get(0))
            .dataDirectory(Path.of("unused"))
            .learnPeriod(Duration.ofMillis(70))
            .maxClockDriftPpm(500)
            .tcpNoDelay(false);
    NodeOptions built = node.build();
    assertEquals(
        List.of(Duration.ofMillis(70), 500, false),
        List.of(built.learnPeriod(), built.maxClockDriftPpm(), built.tcpNoDelay()));
    assertEquals(
        "NodeOptions.learnPeriod must be between 10 ms and 3600000 ms; got 9 ms",
        assertThrows(IllegalArgumentException.class, () -> node.learnPeriod(Duration.ofMillis(9)))
            .getMessage());
    assertThrows(IllegalArgumentException.class, () -> node.maxClockDriftPpm(-1));
    assertThrows(IllegalArgumentException.class, NodeOptions.builder()::build);
  }

  /** Has methods that fit both a machine and its supplier. */
  private static final class Overloaded {
    String run(Execution execution) {
      return "executed " + execution.instance();
    }

    @SuppressWarnings("UnusedMethod") // It only competes with the other one.
    StateMachine run() {
      return execution -> null;
    }
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // As in a container of beans.
  private static <T> T bean(Object bean) {
    return (T) bean;
  }

  @Test
  void callsThatPassAMachineAreNotAmbiguous() {
    StateMachine machine = execution -> null;
    List<GroupOptions.Builder> calls =
        List.of(
            GroupOptions.builder(0).machine(execution -> null),
            GroupOptions.builder(0).machine(new Overloaded()::run),
            GroupOptions.builder(0).machine(bean(machine)),
            Optional.of(machine).map(GroupOptions.builder(0)::machine).orElseThrow());
    for (GroupOptions.Builder each : calls) {
      assertEquals(Optional.empty(), each.build().supplierOf(machine.machineId()));
    }
    MachineSupplier supplier = () -> machine;
    assertEquals(
        Optional.of(supplier),
        GroupOptions.builder(0).machine(supplier).build().supplierOf(machine.machineId()));
  }
}
