package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of the ledger, without a cluster. */
final class LedgerTest {
  private final Ledger ledger = new Ledger(Release.NEWEST);

  private String execute(String command) {
    return execute(ledger, command, Ledger.SPLIT_VERSION);
  }

  private static String execute(Ledger executing, String command, int version) {
    ByteBuffer value = ByteBuffer.wrap(command.getBytes(UTF_8));
    return new String(
        executing.execute(new Execution(0, 1, 1, value, Instant.EPOCH, version)), UTF_8);
  }

  private static String ask(Ledger asked, String account) {
    return new String(asked.query(account.getBytes(UTF_8)), UTF_8);
  }

  @BeforeEach
  void openAccounts() {
    assertEquals("bob 0\n", execute("open bob"));
    execute("open alice");
    assertEquals("alice 100\n", execute("deposit alice 100"));
  }

  @Test
  void aTransferMayEmptyAnAccount() {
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
          split alice                       | the command is
          withdraw alice 1                  | a command is
          ''                                | a command is
          """)
  void aRefusedCommandChangesNothing(String command, String reason) {
    String output = execute(command);
    assertTrue(output.startsWith(Ledger.REFUSED + reason), output);
    assertEquals("alice 100\nbob 0\n", ask(ledger, ""));
  }

  @Test
  void aTransferToAFullAccountLeavesTheAmountAtItsSource() {
    execute("deposit bob " + Ledger.MAX_AMOUNT);
    assertTrue(execute("transfer alice bob 1").startsWith(Ledger.REFUSED));
    assertEquals("alice 100\nbob " + Ledger.MAX_AMOUNT + "\n", ask(ledger, ""));
  }

  @Test
  void theRemainderOfASplitStaysAtItsSource() {
    execute("open carol");
    assertEquals("alice 70\n", execute("split alice 31"));
    assertEquals("alice 70\nbob 15\ncarol 15\n", ask(ledger, ""));
  }

  @Test
  void aSplitWithOneFullAccountChangesNoBalance() {
    execute("open carol");
    execute("deposit carol " + Ledger.MAX_AMOUNT);
    assertTrue(execute("split alice 2").startsWith(Ledger.REFUSED));
    assertEquals("alice 100\nbob 0\ncarol " + Ledger.MAX_AMOUNT + "\n", ask(ledger, ""));
  }

  @Test
  void inVersion0ASplitIsAnUnknownCommand() {
    assertEquals(
        "Refused: a command is \"open ACCOUNT\", \"deposit ACCOUNT AMOUNT\" or \"transfer FROM TO"
            + " AMOUNT\"",
        execute(ledger, "split alice 10", 0));
    assertEquals("alice 100\nbob 0\n", ask(ledger, ""));
  }

  @Test
  void onlyTheFaultyReleaseThrowsAtASplitWithoutAnotherAccount() {
    Ledger faulty = new Ledger(Release.FAULTY);
    Ledger corrected = new Ledger(Release.NEWEST);
    for (Ledger each : List.of(faulty, corrected)) {
      execute(each, "open alice", 1);
      execute(each, "deposit alice 5", 1);
    }
    assertThrows(ArithmeticException.class, () -> execute(faulty, "split alice 5", 1));
    assertEquals("Refused: a split needs another account", execute(corrected, "split alice 5", 1));
  }

  @Test
  void accountsAndTheirNamesAreBounded() {
    assertTrue(execute("open " + "x".repeat(65)).startsWith(Ledger.REFUSED));
    for (int i = 2; i < Ledger.MAX_ACCOUNTS; i++) {
      assertEquals(i + " 0\n", execute("open " + i));
    }
    assertEquals("Refused: a tenant has at most 10000 accounts", execute("open another"));
  }

  @Test
  void aQuestionAboutAnUnknownAccountIsRefused() {
    assertEquals("Refused: there is no account carol; open it first", ask(ledger, "carol"));
  }

  @Test
  void aCheckpointReplacesTheStateWithTheCapturedOne() throws IOException {
    StreamCheckpoint.StreamWriter captured = ledger.captureStream();
    execute("transfer alice bob 1");
    execute("open carol");
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    captured.writeTo(new DataOutputStream(file));

    ledger.restoreStream(new DataInputStream(new ByteArrayInputStream(file.toByteArray())));

    assertEquals("alice 100\nbob 0\n", ask(ledger, ""));
  }
}
