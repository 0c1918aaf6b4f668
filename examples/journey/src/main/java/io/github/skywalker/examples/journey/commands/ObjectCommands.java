package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.MemberTable.Item;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands OBJECT and MEMORY. Scripts can call them, so their replies depend only on the value,
 * and not on the way in which a replica stores it.
 */
final class ObjectCommands {
  /** The default limits of the compact encodings of Redis. */
  private static final int INTSET_MEMBERS = 512;

  private static final int LISTPACK_FIELDS = 512;
  private static final int LISTPACK_MEMBERS = 128;
  private static final int LISTPACK_ELEMENT_BYTES = 64;
  private static final int EMBEDDED_BYTES = 44;

  /** Redis shares the objects of the integers below this number. */
  private static final int SHARED_INTEGERS = 10_000;

  private static final int LONGEST_INTEGER = 20;

  private ObjectCommands() {}

  static void define(DataCommands table) {
    table
        .add("object", -2, ObjectCommands::object)
        .local()
        .noKeys()
        .moreKeys(ObjectCommands::keyOf)
        .format3();
    table
        .add("memory", -2, ObjectCommands::memory)
        .local()
        .noKeys()
        .moreKeys(ObjectCommands::keyOf)
        .format3();
  }

  private static List<byte[]> keyOf(byte[][] words) {
    return words.length > 2 ? List.of(words[2]) : List.of();
  }

  private static void object(Call call) {
    switch (Subcommands.of(call)) {
      case "encoding" -> ifPresent(call, key -> call.out.bulk(Bytes.of(encoding(call, key))));
      case "refcount" ->
          ifPresent(call, key -> call.out.integer(isShared(call, key) ? Integer.MAX_VALUE : 1));
      case "idletime", "freq" ->
          ifPresent(
              call,
              key ->
                  call.out.error(
                      "ERR accesses are not tracked, because a read changes no replicated state"));
      default -> help(call, "ENCODING <key>", "REFCOUNT <key>");
    }
  }

  private static void ifPresent(Call call, Consumer<byte[]> answer) {
    if (call.keys.exists(call.words[2])) {
      answer.accept(call.words[2]);
    } else {
      call.out.nil();
    }
  }

  private static void memory(Call call) {
    if (Subcommands.of(call).equals("help")) {
      help(call, "USAGE <key> [SAMPLES <count>]");
      return;
    }
    for (int i = 3; i < call.size(); i += 2) {
      call.syntax(call.has(i, "samples", 1) && call.integer(i + 1) >= 0);
    }
    if (call.keys.exists(call.words[2])) {
      call.out.integer(call.keys.usedBytes(call.words[2]));
    } else {
      call.out.nil();
    }
  }

  private static void help(Call call, String... subcommands) {
    String name = Ascii.toUpperCase(call.command.name());
    call.out.arrayOf(subcommands.length + 1L);
    call.out.simple(name + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    Arrays.stream(subcommands).forEach(call.out::simple);
  }

  /** Returns the encoding that Redis chooses when it loads the value. */
  private static String encoding(Call call, byte[] key) {
    ValueType type = call.keys.type(key);
    return switch (type) {
      case STRING -> {
        StringValue value = requireNonNull(call.keys.string(key));
        yield integer(value) != null ? "int" : value.size() <= EMBEDDED_BYTES ? "embstr" : "raw";
      }
      case LIST -> "quicklist";
      case SET ->
          isCompact(call, key, INTSET_MEMBERS, ObjectCommands::isInteger) ? "intset" : "hashtable";
      case HASH ->
          isCompact(call, key, LISTPACK_FIELDS, ObjectCommands::isShort) ? "listpack" : "hashtable";
      case ZSET ->
          isCompact(call, key, LISTPACK_MEMBERS, ObjectCommands::isShort) ? "listpack" : "skiplist";
      default -> type.label();
    };
  }

  private static boolean isCompact(Call call, byte[] key, int maxSize, Predicate<Item> fits) {
    MemberTable table = call.keys.table(key, call.keys.type(key));
    return table.size() <= maxSize && Members.all(call, table).stream().allMatch(fits);
  }

  private static boolean isInteger(Item item) {
    return Numbers.tryInteger(item.name()) != null;
  }

  private static boolean isShort(Item item) {
    return Math.max(item.name().length, item.valueLength()) <= LISTPACK_ELEMENT_BYTES;
  }

  private static @Nullable Long integer(StringValue value) {
    return value.size() > LONGEST_INTEGER ? null : Numbers.tryInteger(value.forNumber());
  }

  private static boolean isShared(Call call, byte[] key) {
    Long value =
        call.keys.type(key) == ValueType.STRING
            ? integer(requireNonNull(call.keys.string(key)))
            : null;
    return value != null && value >= 0 && value < SHARED_INTEGERS;
  }
}
