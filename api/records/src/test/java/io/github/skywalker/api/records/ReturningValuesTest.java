package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LogFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ReturningValuesTest {
  record Plain(long a, String b, double c, List<String> d) {}

  record Prefixed(String id) implements Command<Prefixed> {
    Prefixed {
      id = "user-" + id;
    }
  }

  record Masked(String id) {
    @Override
    public String id() {
      return "**" + id.substring(2);
    }
  }

  record Swapped(String a, String b) {
    Swapped(String a, String b) {
      this.a = b;
      this.b = a;
    }
  }

  /** A decoded list cannot be sorted. */
  record SortsInPlace(List<String> names) {
    SortsInPlace {
      Collections.sort(names);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // The subject of the test.
  record Counts(byte[] bytes) {
    Counts {
      bytes[0]++;
    }
  }

  record Normalized(String name, List<String> tags) {
    Normalized {
      name = name.strip();
      tags = List.copyOf(tags);
    }
  }

  record Outer(Map<String, Optional<Masked>> all) {}

  private static <T> RecordCodec<T> codecOf(T value) {
    return RecordCodec.ofType(value.getClass());
  }

  @Test
  void aValueThatWouldNotReturnIsNotEncodedExceptInTheLogOfFormat8() {
    for (Object value :
        List.of(
            new Prefixed("a"),
            new Masked("1234"),
            new Swapped("a", "b"),
            new SortsInPlace(new ArrayList<>(List.of("b", "a"))),
            new Counts(new byte[1]),
            new Outer(Map.of("k", Optional.of(new Masked("1234")))))) {
      assertThrows(
          ChangedValueException.class, () -> codecOf(value).encode(value), value::toString);
      assertThrows(ChangedValueException.class, () -> codecOf(value).encodeToStore(value, 0));
      assertTrue(LogFormat.call(8, () -> codecOf(value).encode(value)).length > 0);
    }
  }

  @Test
  void commandsAndResultsAreChecked() {
    Service service = Service.of(Prefixed.class);
    Prefixed value = new Prefixed("a");

    assertThrows(ChangedValueException.class, () -> service.codecs().command(value));
    assertThrows(ChangedValueException.class, () -> service.result(value, value));
  }

  @Test
  void aValueThatReturnsIsEncoded() throws IOException {
    for (Object value :
        List.of(new Normalized(" a ", List.of("b")), new Masked("**34"), new Swapped("a", "a"))) {
      assertEquals(value, codecOf(value).decode(codecOf(value).encode(value)));
    }
  }

  @Test
  void anOrdinaryRecordNeedsNoDecoding() {
    assertTrue(RecordCode.of(Plain.class).onlyKeepsFields());
    assertFalse(RecordCode.of(Normalized.class).onlyKeepsFields());
  }

  @SuppressWarnings("ArrayRecordComponent") // The subject of the test.
  record Hash(byte[] bytes) {}

  @SuppressWarnings("ArrayRecordComponent") // The subject of the test.
  record ComparedHash(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
      return other instanceof ComparedHash hash && Arrays.equals(bytes, hash.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  record InCommand(Map<byte[], Long> sizes) implements Command<Long> {}

  record InResult() implements Query<Set<Hash>> {}

  record Endless(Link link) {}

  record Link(Endless next) {}

  record Fine(Set<ComparedHash> set, Map<String, byte[]> map, Optional<Fine> next)
      implements Command<List<Hash>> {}

  private static void assertRefused(String part, Executable declaration) {
    String message = assertThrows(IllegalArgumentException.class, declaration).toString();
    assertTrue(message.contains(part), message);
  }

  @Test
  void aTypeThatCannotWorkIsRefusedWhenTheServiceIsDeclared() {
    Service service = Service.of(Fine.class);

    assertRefused("InCommand.sizes: a map never finds", () -> Service.of(InCommand.class));
    assertRefused("a set never finds", () -> Service.of(InResult.class));
    assertRefused(
        "a set never finds",
        () -> service.withTable("t", Long.class, new TypeOf<Set<List<byte[]>>>() {}.type()));
    assertRefused("contains itself", () -> service.withEvents(Endless.class));
  }
}
