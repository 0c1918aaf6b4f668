package io.github.skywalker.api.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Int64Value;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NoOutputException;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests a machine in memory together with the side of its callers. */
class TypedMachineTest {
  private static final Codec<Int64Value> NUMBERS = Codec.protobuf(Int64Value.parser());
  private static final Codecs<Int64Value, String, Int64Value> CODECS =
      new Codecs<>(NUMBERS, Codec.text(), NUMBERS);

  /** Neither a protobuf message nor UTF-8. */
  private static final byte[] GARBAGE = {(byte) 0xff};

  private static final class Counter extends TypedMachine<Int64Value, String, Int64Value> {
    private long total;

    Counter(Codecs<Int64Value, String, Int64Value> codecs) {
      super(codecs);
    }

    @Override
    protected Int64Value apply(Int64Value amount, Execution execution) {
      if (amount.getValue() < 0) {
        throw new RefusedException("négative");
      }
      total = Math.addExact(total, amount.getValue());
      return Int64Value.of(total);
    }

    @Override
    protected Int64Value answer(String query) {
      if (!query.equals("total")) {
        throw new RefusedException("unknown: " + query);
      }
      return Int64Value.of(total);
    }
  }

  private Counter counter = new Counter(CODECS);

  private long propose(byte[] value) throws Exception {
    byte[] output = counter.execute(Execution.of(0, 1, 1, ByteBuffer.wrap(value), Instant.EPOCH));
    return CODECS.result(executed(output, true)).getValue();
  }

  private long add(long amount) throws Exception {
    return propose(CODECS.command(Int64Value.of(amount)));
  }

  private long ask(byte[] question) throws Exception {
    return CODECS.result(counter.query(question)).getValue();
  }

  private static ProposeResult executed(Object output, boolean isKnown) {
    return new ProposeResult(Status.OK, 1, output, Optional.empty(), "", isKnown, false);
  }

  private static String refusal(Executable call) {
    return assertThrows(RefusedException.class, call).getMessage();
  }

  @Test
  void theCallerReceivesResultsAndRefusals() throws Exception {
    assertEquals(0, add(0));
    assertEquals(5, add(5));
    assertEquals("négative", refusal(() -> add(-1)));
    assertEquals("unknown: sum", refusal(() -> ask(CODECS.query("sum"))));
    assertEquals(5, ask(CODECS.query("total")));
  }

  @Test
  void repliesMayHaveOtherPrefixes() throws Exception {
    var plain = CODECS.withPrefixes(new byte[0], Codec.text().encode("no: "));
    counter = new Counter(plain);
    byte[] refused = counter.query(plain.query("sum"));
    assertEquals("no: unknown: sum", Codec.text().decode(refused));
    assertEquals("unknown: sum", refusal(() -> plain.result(refused)));
    byte[] zero = counter.query(plain.query("total"));
    assertEquals(0, zero.length);
    assertEquals(0, plain.result(zero).getValue());
  }

  @Test
  void aResultNeverLooksLikeARefusal() {
    assertThrows(IllegalArgumentException.class, () -> CODECS.withPrefixes(GARBAGE, new byte[0]));
    counter = new Counter(CODECS.withPrefixes(new byte[0], NUMBERS.encode(Int64Value.of(5))));
    assertThrows(IllegalStateException.class, () -> add(5));
  }

  @Test
  void bytesThatCannotBeDecodedAreRefused() {
    assertTrue(refusal(() -> propose(GARBAGE)).contains("cannot decode the command of 1 bytes"));
    assertTrue(refusal(() -> ask(GARBAGE)).contains("cannot decode the query of 1 bytes"));
  }

  @Test
  void anUncheckedExceptionOfACodecIsARefusalToo() {
    Codec<Int64Value> fixedLength =
        new Codec<>() {
          @Override
          public byte[] encode(Int64Value number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number.getValue()).array();
          }

          @Override
          public Int64Value decode(byte[] bytes) {
            return Int64Value.of(ByteBuffer.wrap(bytes).getLong());
          }
        };
    counter = new Counter(new Codecs<>(fixedLength, Codec.text(), NUMBERS));

    assertTrue(refusal(() -> propose(GARBAGE)).contains("cannot decode"));
  }

  @Test
  void aFaultOfTheMachineIsNoRefusal() throws Exception {
    assertEquals(Long.MAX_VALUE, add(Long.MAX_VALUE));

    assertThrows(ArithmeticException.class, () -> add(1));
  }

  @Test
  void aProposalWithoutAResultKeepsItsStatus() {
    ProposeResult failed = ProposeResult.of(Status.TIMEOUT, "slow");

    NodeException failure = assertThrowsExactly(NodeException.class, () -> CODECS.result(failed));

    assertEquals(Status.TIMEOUT, failure.status());
    assertTrue(failure.getMessage().contains("TIMEOUT: slow"), failure::getMessage);
  }

  @Test
  void anExecutedCommandWithoutAResultHasItsOwnException() {
    assertHasNoOutput("result is lost", executed(null, false));
    assertHasNoOutput("instead of a byte[]", executed("text", true));
    assertHasNoOutput("not that of a TypedMachine", executed(new byte[0], true));
    assertHasNoOutput("not that of a TypedMachine", executed(GARBAGE, true));
    assertHasNoOutput("cannot be decoded", executed(new byte[] {0, (byte) 0xff}, true));
  }

  private static void assertHasNoOutput(String text, ProposeResult proposal) {
    NodeException failure = assertThrows(NoOutputException.class, () -> CODECS.result(proposal));
    assertEquals(Status.OK, failure.status(), "Programs of 0.6.0 test this status");
    assertTrue(failure.getMessage().contains(text), failure::getMessage);
  }

  @Test
  void eachRefusalKeepsItsReasonAndHasTheRemarkOfTheNodeInAField() {
    for (String reason : List.of(RefusedException.DISKS_ARE_FULL, "no room for this order")) {
      byte[] output = CODECS.encodeRefusal(new RefusedException(reason));
      ProposeResult result =
          new ProposeResult(Status.OK, 1, output, Optional.empty(), "log 5 MiB", true, false);

      RefusedException refusal = assertThrows(RefusedException.class, () -> CODECS.result(result));

      assertEquals(reason, refusal.getMessage());
      assertEquals("log 5 MiB", refusal.detail());
      assertTrue(refusal.toString().endsWith(reason + "; log 5 MiB"), refusal::toString);
      assertEquals("", assertThrows(RefusedException.class, () -> CODECS.result(output)).detail());
    }
  }

  @Test
  void aQueryWhoseAnswerDoesNotFitTheCodecsIsAConflict() {
    for (byte[] answer : List.of(GARBAGE, new byte[] {0, (byte) 0xff})) {
      TypedGroup<Int64Value, String, Int64Value> group = CODECS.on(answering(answer));
      for (CompletableFuture<Int64Value> query :
          List.of(group.query("total"), group.query(1001, "total", ReadConsistency.LOCAL))) {
        Throwable failure = assertThrows(CompletionException.class, query::join).getCause();
        assertEquals(Status.CONFLICT, assertInstanceOf(NodeException.class, failure).status());
      }
    }
  }

  /** Returns a handle that gives this answer to each query. */
  private static GroupHandle answering(byte[] answer) {
    return (GroupHandle)
        Proxy.newProxyInstance(
            GroupHandle.class.getClassLoader(),
            new Class<?>[] {GroupHandle.class},
            (handle, method, arguments) -> CompletableFuture.completedFuture(answer));
  }

  @Test
  void equalMessagesHaveEqualBytesInAnyOrderOfAMap() {
    Codec<Struct> codec = Codec.protobuf(Struct.parser());
    Value value = Value.getDefaultInstance();

    assertArrayEquals(
        codec.encode(Struct.newBuilder().putFields("a", value).putFields("b", value).build()),
        codec.encode(Struct.newBuilder().putFields("b", value).putFields("a", value).build()));
  }
}
