package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests peers with several addresses, of which some are wrong. */
@ExtendWith(NoLeaks.class)
@Tag("real-time")
final class AddressesTest {

  private static Member nobody(int node) {
    return new Member(node, "127.0.0.1", FreePorts.find());
  }

  private static void awaitWarning(LogLines lines, Member wrong) {
    Await.until(
        "the wrong address is reported; the log contains " + lines.texts(),
        () ->
            lines.texts().stream()
                .anyMatch(line ->
                    line.startsWith("The log contains the address 127.0.0.1:" + wrong.port())
                        && line.contains("updateAddresses")
                        && line.contains("skywalker update-addresses")));
  }

  @ParameterizedTest
  @EnumSource(
      value = AddressSource.class,
      names = {"SEEDS", "FOUNDING"})
  void aPeerWithAWrongAddressInTheLogIsReachedAtAConfiguredOne(AddressSource source) {
    try (LogLines lines = new LogLines(Peer.class);
        TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      Member wrong = nobody(2);
      Member wrongForB = nobody(1);
      a.network.know(wrong);
      a.network.know(b.self, source);
      b.network.know(wrongForB);
      b.network.know(a.self, source);

      a.awaitConnected(2);
      b.awaitConnected(1);
      awaitWarning(lines, wrong);
      awaitWarning(lines, wrongForB);
      assertEquals(Optional.of(b.self), a.network.presentAddress(2));
    }
  }

  @Test
  void aPeerWithAWrongAddressInTheLogIsReachedAtTheOneThatItStates() {
    try (LogLines lines = new LogLines(Peer.class);
        TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      Member wrong = nobody(2);
      a.network.know(wrong);
      b.network.know(a.self);

      a.awaitConnected(2);
      awaitWarning(lines, wrong);
      assertEquals(Optional.of(b.self), a.network.presentAddress(2));
    }
  }

  @Test
  void anotherNodeAtAnAddressDoesNotKeepTheOthersFromBeingTried() {
    try (TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2);
        TestNode other = TestNode.start(3)) {
      a.network.know(new Member(2, "127.0.0.1", other.self.port()));
      Await.until(
          "the wrong node is a failure with a reason",
          () -> a.network.failure(2).orElse("").contains("it has reached node 3"));
      a.network.know(b.self, AddressSource.SEEDS);
      a.awaitConnected(2);
    }
  }

  /** The first address accepts connections, and never answers. */
  @Test
  void anAddressThatHangsDoesNotDelayTheOthers() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestNode a =
            new TestNode.Setup(1).timeouts(new Timeouts(60_000, 60_000, 60_000, 60_000)).start();
        TestNode b = TestNode.start(2)) {
      a.network.know(new Member(2, "127.0.0.1", silent.getLocalPort()));
      a.network.know(nobody(2), AddressSource.SEEDS);
      a.network.know(b.self, AddressSource.FOUNDING);
      a.awaitConnected(2);
    }
  }

  /** The node connects at a configured address before it knows the one in the log. */
  @Test
  void aWrongAddressInTheLogIsReportedAlthoughThePeerIsConnected() {
    try (LogLines lines = new LogLines(Peer.class);
        TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      a.network.know(b.self, AddressSource.SEEDS);
      a.awaitConnected(2);
      Member wrong = nobody(2);
      a.network.setMembers(List.of(wrong));
      awaitWarning(lines, wrong);
      assertEquals(List.of("connected " + b.self + " boot 1"), a.events);
    }
  }

  @Test
  void theLogShouldContainTheAddressThatAPeerStatesIfItWorks() {
    try (TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      Member alias = new Member(2, "localhost", b.self.port());
      a.network.know(alias);
      Await.until(
          "the stated address was tested",
          () -> a.network.presentAddress(2).equals(Optional.of(b.self)));
    }
  }

  /** The address in the log never answers, and the other connection is renewed during its test. */
  @Test
  void anInterruptedTestOfAnAddressIsRepeated() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestNode a =
            new TestNode.Setup(1).timeouts(new Timeouts(60_000, 60_000, 60_000, 60_000)).start()) {
      silent.setSoTimeout(10_000);
      Member seed;
      Socket first;
      try (TestNode b = TestNode.start(2)) {
        seed = b.self;
        a.network.know(seed, AddressSource.SEEDS);
        a.awaitConnected(2);
        a.network.setMembers(List.of(new Member(2, "127.0.0.1", silent.getLocalPort())));
        first = silent.accept();
      }
      try (first;
          TestNode again = new TestNode.Setup(seed).boot(2).start()) {
        again.awaitConnected(1);
        assertDoesNotThrow(() -> silent.accept().close(), "the address is tested again");
      }
    }
  }

  @Test
  void theReasonOfARefusalIsTheFailureUntilThePeerIsConnected() {
    try (TestNode a = new TestNode.Setup(1).options(o -> o.clusterName("else")).start();
        TestNode b = TestNode.start(2)) {
      assertEquals(Optional.empty(), a.network.failure(2));
      a.network.know(b.self);
      Await.until(
          "the refusal is known",
          () ->
              a.network
                  .failure(2)
                  .equals(
                      Optional.of(
                          "it refuses this node: its cluster has another name than \"else\"."
                              + " Compare the option clusterName on both sides")));
      try (TestNode right = TestNode.start(3)) {
        right.network.know(nobody(2));
        Await.until("nobody answers", () -> right.network.failure(2).isPresent());
        assertTrue(right.network.failure(2).orElseThrow().contains("Connection refused"));
        right.network.know(b.self, AddressSource.SEEDS);
        right.awaitConnected(2);
        assertEquals(Optional.empty(), right.network.failure(2));
      }
    }
  }

  /** Counts the connections that it accepts, and closes them. */
  private static final class Dialled implements AutoCloseable {
    private final AtomicInteger times = new AtomicInteger();
    private final ServerSocket server = new ServerSocket();
    private final Member member;

    Dialled(int node) throws IOException {
      member = nobody(node);
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), member.port()));
      Thread thread = new Thread(this::accept, "accept " + node);
      thread.setDaemon(true);
      thread.start();
    }

    private void accept() {
      try {
        while (true) {
          server.accept().close();
          times.incrementAndGet();
        }
      } catch (IOException closed) {
        // The test has ended.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }

  /** Waits until each of the addresses was dialled this many times more. */
  private static void awaitMore(int times, Dialled... all) {
    for (Dialled each : all) {
      int before = each.times.get();
      Await.until(each.member + " is dialled", () -> each.times.get() >= before + times);
    }
  }

  @Test
  void aFormerMemberIsDialledAtMostOnceAMinute() throws IOException {
    try (TestNode a =
            new TestNode.Setup(1).options(o -> o.reconnectPeriod(Duration.ofMillis(2))).start();
        Dialled member = new Dialled(2);
        Dialled seed = new Dialled(3);
        Dialled former = new Dialled(4)) {
      a.network.know(member.member);
      a.network.know(seed.member, AddressSource.SEEDS);
      a.network.know(former.member);
      a.network.know(former.member, AddressSource.FOUNDING);
      Await.until("all are dialled often", () -> former.times.get() >= 5);

      a.network.setMembers(List.of(member.member));
      awaitMore(10, member, seed); // Attempts that have begun before the change are over then.
      int before = former.times.get();
      awaitMore(20, member, seed);
      assertTrue(former.times.get() <= before + 1, () -> before + ", then " + former.times.get());

      a.network.setMembers(List.of(member.member, former.member));
      int still = former.times.get();
      Await.until("a member again", () -> former.times.get() >= still + 5);
    }
  }
}
