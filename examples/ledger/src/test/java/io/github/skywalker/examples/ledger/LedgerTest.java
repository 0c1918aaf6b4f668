package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the ledger, without a cluster. */
final class LedgerTest {
  @TempDir Path directory;

  private RocksEngine engine;
  private Ledger ledger;

  private Ledger open(String name, Release release) throws IOException {
    return new Ledger(engine.open(directory.resolve(name)), release);
  }

  private String execute(String command) throws Exception {
    return execute(ledger, command, Ledger.SPLIT_VERSION);
  }

  private static String execute(Ledger executing, String command, int version) throws Exception {
    ByteBuffer value = ByteBuffer.wrap(command.getBytes(UTF_8));
    return new String(
        executing.execute(
            new Execution(
                0,
                executing.executedUpTo() + 1,
                1,
                value,
                Instant.EPOCH,
                version,
                false,
                Effects.NONE,
                Optional.empty(),
                Optional.empty(),
                Validity.UNCHECKED,
                /* format= */ 9)),
        UTF_8);
  }

  private static String ask(Ledger asked, String account) throws Exception {
    return new String(asked.query(account.getBytes(UTF_8)), UTF_8);
  }

  @BeforeEach
  void openAccounts() throws Exception {
    engine = RocksEngine.builder().build();
    ledger = open("first", Release.NEWEST);
    assertEquals("bob 0\n", execute("open bob"));
    execute("open alice");
    assertEquals("alice 100\n", execute("deposit alice 100"));
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void aTransferMayEmptyAnAccount() throws Exception {
    assertEquals("alice 70\nbob 30\n", execute("transfer alice bob 30"));
    assertEquals("alice 0\nbob 100\n", execute("transfer alice bob 70"));
    assertEquals("bob 100\n", ask(ledger, "bob"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          open alice                        | the account alice exists already
          open jürgen                       | the name of an account has
          'open '                           | the name of an account has
          deposit carol 1                   | there is no account carol
          deposit alice 0                   | an amount is a whole number
          deposit alice -1                  | an amount is a whole number
          deposit alice 1.5                 | an amount is a whole number
          deposit alice 9223372036854775808 | an amount is a whole number
          deposit alice 999999999999999900  | the balance of alice would exceed
          transfer alice bob 101            | the account alice has only 100
          transfer alice carol 1            | there is no account carol
          transfer carol alice 1            | there is no account carol
          transfer alice alice 1            | a transfer needs two different accounts
          transfer alice bob 1 2            | a command is
          split alice 101                   | the account alice has only 100
          split carol 1                     | there is no account carol
          split alice 0                     | an amount is a whole number
          split alice                       | a command is
          withdraw alice 1                  | a command is
          ''                                | a command is
          """)
  void aRefusedCommandChangesNothing(String command, String reason) throws Exception {
    String output = execute(command);
    assertTrue(output.startsWith(TextFormat.REFUSED + reason), output);
    assertEquals("alice 100\nbob 0\n", ask(ledger, ""));
  }

  @Test
  void aTransferToAFullAccountLeavesTheAmountAtItsSource() throws Exception {
    execute("deposit bob " + Ledger.MAX_AMOUNT);
    assertTrue(execute("transfer alice bob 1").startsWith(TextFormat.REFUSED));
    assertEquals("alice 100\nbob " + Ledger.MAX_AMOUNT + "\n", ask(ledger, ""));
  }

  @Test
  void theRemainderOfASplitStaysAtItsSource() throws Exception {
    execute("open carol");
    assertEquals("alice 70\n", execute("split alice 31"));
    assertEquals("alice 70\nbob 15\ncarol 15\n", ask(ledger, ""));
  }

  @Test
  void aSplitWithOneFullAccountChangesNoBalance() throws Exception {
    execute("open carol");
    execute("deposit carol " + Ledger.MAX_AMOUNT);
    assertTrue(execute("split alice 2").startsWith(TextFormat.REFUSED));
    assertEquals("alice 100\nbob 0\ncarol " + Ledger.MAX_AMOUNT + "\n", ask(ledger, ""));
  }

  @Test
  void inVersion0ASplitIsAnUnknownCommand() throws Exception {
    assertEquals(
        "Refused: a command is \"open ACCOUNT\", \"deposit ACCOUNT AMOUNT\" or \"transfer FROM TO"
            + " AMOUNT\"",
        execute(ledger, "split alice 10", 0));
    assertEquals("alice 100\nbob 0\n", ask(ledger, ""));
  }

  @Test
  void onlyTheFaultyReleaseThrowsAtASplitWithoutAnotherAccount() throws Exception {
    Ledger faulty = open("faulty", Release.FAULTY);
    Ledger corrected = open("corrected", Release.NEWEST);
    for (Ledger each : List.of(faulty, corrected)) {
      execute(each, "open alice", 1);
      execute(each, "deposit alice 5", 1);
    }
    assertThrows(ArithmeticException.class, () -> execute(faulty, "split alice 5", 1));
    assertEquals("Refused: a split needs another account", execute(corrected, "split alice 5", 1));
  }

  @Test
  void aNameHasAtMost64Characters() throws Exception {
    assertEquals("x".repeat(64) + " 0\n", execute("open " + "x".repeat(64)));
    assertTrue(execute("open " + "x".repeat(65)).startsWith(TextFormat.REFUSED));
  }

  /** Replaces the state by a checkpoint of version 0, whose accounts have the longest names. */
  private Path loadAccounts(int count) throws IOException {
    Path file = Files.createDirectory(directory.resolve("released")).resolve("state");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(count);
    for (int i = 0; i < count; i++) {
      out.writeUTF(name(i));
      out.writeLong(i);
    }
    Files.write(file, bytes.toByteArray());
    ledger.checkpoint().orElseThrow().restore(10, directory.resolve("released"));
    return file;
  }

  private static String name(int number) {
    return "n".repeat(58) + (100_000 + number);
  }

  @Test
  void onlyVersion0LimitsTheAccounts() throws Exception {
    loadAccounts(9_999);
    assertEquals("last 0\n", execute(ledger, "open last", 0));
    assertEquals("Refused: a tenant has at most 10000 accounts", execute(ledger, "open more", 0));
    assertEquals("more 0\n", execute("open more"));
  }

  @Test
  void aLargeTenantIsReadInPagesAndCannotSplit() throws Exception {
    loadAccounts(Ledger.MAX_AT_ONCE);
    String last = name(49_999);
    assertEquals(last + " 0\n", execute("split " + last + " 49999"));
    assertEquals(Ledger.MAX_AT_ONCE, ask(ledger, "").lines().count());

    execute("open zoe");
    assertTrue(ask(ledger, "").startsWith("Refused: one request covers at most 50000"));
    assertEquals(ask(ledger, ""), execute("split " + name(0) + " 1"));
    assertTrue(ask(ledger, "page after ").startsWith(name(0) + " 1\n"));
    assertEquals("zoe 0\n", ask(ledger, "page after " + last));
    assertEquals("", ask(ledger, "page after zoe"));
  }

  @Test
  void aQuestionAboutAnUnknownAccountIsRefused() throws Exception {
    assertEquals("Refused: there is no account carol; open it first", ask(ledger, "carol"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aCheckpointOfVersion0HasTheReleasedFormat(int accounts) throws Exception {
    Path released = loadAccounts(accounts);
    Path written = Files.createDirectory(directory.resolve("written"));
    try (Checkpoint.Snapshot snapshot = ledger.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(written);
    }
    assertEquals(-1, Files.mismatch(released, written.resolve("state")));
  }
}
