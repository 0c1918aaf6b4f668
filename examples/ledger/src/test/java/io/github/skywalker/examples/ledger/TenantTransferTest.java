package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.MessageReply.Outcome;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The events and messages of the ledger, without a cluster. */
final class TenantTransferTest {
  private static final String TRANSFER = "transfer alice birch/bob 30";

  @TempDir Path directory;

  private final List<String> effects = new ArrayList<>();
  private boolean isBacklogFull;
  private boolean isDiskFull;
  private RocksEngine engine;
  private Ledger ledger;

  private final class Recorder implements Effects {
    @Override
    public void emit(byte[] key, byte[] value) {
      effects.add(new String(key, UTF_8) + ": " + new String(value, UTF_8));
    }

    @Override
    public boolean send(String group, byte[] command, int requiredVersion) {
      return !isBacklogFull && effects.add("to " + group + ": " + new String(command, UTF_8));
    }

    @Override
    public int savepoint() {
      return effects.size();
    }

    @Override
    public void rollBack(int savepoint) {
      effects.subList(savepoint, effects.size()).clear();
    }
  }

  private String execute(String command, Optional<String> sender, Optional<MessageReply> reply)
      throws Exception {
    effects.clear();
    Execution execution =
        new Execution(
            0,
            ledger.executedUpTo() + 1,
            1,
            ByteBuffer.wrap(command.getBytes(UTF_8)),
            Instant.EPOCH,
            Ledger.FEED_VERSION,
            isDiskFull,
            new Recorder(),
            sender,
            reply,
            Validity.UNCHECKED,
            /* format= */ 9);
    return new String(ledger.execute(execution), UTF_8);
  }

  private String propose(String command) throws Exception {
    return execute(command, Optional.empty(), Optional.empty());
  }

  private void reply(Outcome outcome, String output) throws Exception {
    MessageReply reply =
        new MessageReply("birch", TRANSFER.getBytes(UTF_8), outcome, output.getBytes(UTF_8));
    execute("", Optional.empty(), Optional.of(reply));
  }

  private String balances() throws Exception {
    return new String(ledger.query(new byte[0]), UTF_8).strip();
  }

  @BeforeEach
  void openAnAccount() throws Exception {
    engine = RocksEngine.builder().build();
    ledger = new Ledger(engine.open(directory.resolve("acme")), Release.NEWEST);
    propose("open alice");
    propose("deposit alice 100");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @ParameterizedTest
  @CsvSource({
    "EXECUTED, bob 30, alice 70",
    "EXECUTED, Refused: no, alice 100",
    "NO_GROUP, '', alice 100",
    "NOT_EXECUTED, '', alice 100",
    "TARGET_DELETED, '', alice 70 outgoing 30",
    "REPLY_LOST, '', alice 70 outgoing 30"
  })
  void onlyATransferThatHasCertainlyFailedIsRefunded(Outcome outcome, String output, String balance)
      throws Exception {
    assertEquals("alice 70 outgoing 30\n", propose(TRANSFER));
    assertEquals(List.of("to birch: " + TRANSFER, "alice: alice 70 outgoing 30"), effects);
    reply(outcome, output);
    assertEquals(balance, balances());
    assertEquals(balance.contains("outgoing") ? List.of() : List.of("alice: " + balance), effects);
  }

  @Test
  void theTargetAddsTheAmountAndSendsNothing() throws Exception {
    execute("transfer zoe eu/acme/alice 5", Optional.of("birch"), Optional.empty());
    assertEquals(List.of("alice: alice 105"), effects);
  }

  @Test
  void aRefundFitsIntoAFullAccountOnAFullDisk() throws Exception {
    propose(TRANSFER);
    propose("deposit alice " + (Ledger.MAX_AMOUNT - 100));
    assertTrue(propose("deposit alice 1").contains("would exceed"));
    isDiskFull = true;
    reply(Outcome.NO_GROUP, "");
    assertEquals("alice " + Ledger.MAX_AMOUNT, balances());
  }

  @ParameterizedTest
  @CsvSource({
    "alice birch/bob 101, has only 100",
    "carol birch/bob 1, no account carol",
    "alice birch/bob 0, an amount is",
    "alice birch/ 1, a target is",
    "alice /bob 1, a target is"
  })
  void aRefusedTransferSendsNothing(String arguments, String reason) throws Exception {
    assertRefused("transfer " + arguments, reason);
  }

  @Test
  void aFullDiskOrBacklogRefusesATransfer() throws Exception {
    isDiskFull = true;
    assertRefused(TRANSFER, "are full");
    isDiskFull = false;
    isBacklogFull = true;
    assertRefused(TRANSFER, "too many transfers");
  }

  private void assertRefused(String command, String reason) throws Exception {
    String output = propose(command);
    assertTrue(output.contains(reason), output);
    assertEquals(List.of(), effects);
    assertEquals("alice 100", balances());
  }

  @Test
  void aSplitEmitsEachNewBalanceOnce() throws Exception {
    propose("open bob");
    propose("open carol");
    propose("split alice 31");
    assertEquals(List.of("bob: bob 15", "carol: carol 15", "alice: alice 70"), effects);
  }
}
