package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tenant pays to a bank by messages, and is deleted. Rule O17. */
@VirtualTime
@Tag("extended")
final class DeletedSenderTest {
  /** A proposal pays to the bank, and tells whether it has. A query counts the arrived payments. */
  private static final class Account implements QueryMachine {
    private int received;

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution execution) {
      if (execution.sender().isPresent()) {
        received++;
      } else if (execution.reply().isEmpty() && execution.effects().send("bank", new byte[1])) {
        return new byte[1];
      }
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return new byte[received];
    }
  }

  @TempDir Path directory;
  private ManagedCluster cluster;
  private int ofBank;
  private int other;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed -> managed.groupType("account", group -> group.machine(Account::new));
    int bank = cluster.startFirst(3).catalog(0).createGroup("bank", "account", 1).join();
    cluster.catalog(0).createGroup("tenant", "account", 3).join();
    cluster.awaitSettled(0, layout -> true);
    while (cluster.node(ofBank).replica(bank).isEmpty()) {
      ofBank++;
    }
    other = (ofBank + 1) % 3;
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private CompletableFuture<ProposeResult> pay() {
    return cluster.node(other).group("tenant").propose(new byte[1]);
  }

  private static boolean isPaid(CompletableFuture<ProposeResult> payment) {
    return payment.join().status() == Status.OK && payment.join().outputBytes().length == 1;
  }

  private int arrived() {
    return cluster.node(other).group("bank").query(new byte[0]).join().length;
  }

  @Test
  void aDeletionIsRefusedWhileTheTargetIsDownAndWaitsForOneThatReturns() throws IOException {
    cluster.stop(ofBank);
    assertTrue(isPaid(pay()));
    NodeException refusal =
        (NodeException)
            assertThrows(
                    CompletionException.class, cluster.catalog(other).deleteGroup("tenant")::join)
                .getCause();
    assertEquals(Status.UNAVAILABLE, refusal.status());
    assertTrue(refusal.getMessage().contains("messages to \"bank\""), refusal.getMessage());
    assertTrue(isPaid(pay()), "the refusal has not sealed the group");

    CompletableFuture<Void> deletion = cluster.catalog(other).deleteGroup("tenant");
    cluster.start(ofBank);
    deletion.join();
    assertEquals(2, arrived());
  }

  @Test
  void aForcedDeletionDropsTheMessages() throws IOException {
    cluster.stop(ofBank);
    assertTrue(isPaid(pay()));
    cluster.catalog(other).forceDeleteGroup("tenant").join();
    assertEquals(List.of("bank"), cluster.catalog(other).namesOf("account"));
  }

  @Test
  void eachPaymentThatIsAcknowledgedDuringTheDeletionArrives() {
    CompletableFuture<Void> deletion = cluster.catalog(other).deleteGroup("tenant");
    List<CompletableFuture<ProposeResult>> payments = new ArrayList<>();
    while (!deletion.isDone()) {
      if (payments.size() < 200) {
        payments.add(pay());
      }
      VirtualBed.pass(Duration.ofNanos(200_000));
    }
    deletion.join();
    long paid = payments.stream().filter(DeletedSenderTest::isPaid).count();
    assertEquals(paid, arrived());
    assertTrue(
        payments.stream().anyMatch(each -> each.join().status() == Status.OK && !isPaid(each)),
        "no payment has met the seal");
  }
}
