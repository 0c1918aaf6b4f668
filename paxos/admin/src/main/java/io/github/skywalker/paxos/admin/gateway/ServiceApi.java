package io.github.skywalker.paxos.admin.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Status.Fate;
import io.github.skywalker.api.records.DataType;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.io.IOException;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between the JSON and the bytes of a service in one version. Thread: any. */
record ServiceApi(Schema schema, Optional<ShardKey> shardKey) {

  /** The first byte of an output, and the end of the text of a refusal, as in {@code Codecs}. */
  private static final byte RESULT = 0;

  private static final byte REFUSAL = 1;
  private static final byte VALUE = (byte) 0xFF;

  /**
   * An encoded command or query.
   *
   * @param key its shard key, if the service declares one for it
   * @param version the version that it needs
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Encoded(byte[] bytes, Optional<byte[]> key, int version) {}

  static ServiceApi of(String description) {
    return new ServiceApi(Schema.parse(description), ShardKey.of(description));
  }

  /** JavaScript and many JSON libraries round a number beyond 53 bits, but never a string. */
  static String toJson(DataType type, byte[] stored) throws IOException {
    return type.toJson(type.decode(stored), DataType.Numbers.AS_TEXT);
  }

  Schema.Request request(boolean isCommand, String name) {
    var all = isCommand ? schema.commands() : schema.queries();
    Schema.Request found = all.get(name);
    if (found == null) {
      throw new HttpProblem(
          Kind.NOT_FOUND,
          "The service has no %s \"%s\". It has %s."
              .formatted(isCommand ? "command" : "query", name, all.keySet()));
    }
    return found;
  }

  /** Encodes a request. An empty text is a record without fields. */
  Encoded encode(boolean isCommand, String name, String json) {
    DataType type = request(isCommand, name).type();
    DataType choice = isCommand ? schema.command() : schema.query();
    try {
      Object value =
          new SimpleImmutableEntry<String, @Nullable Object>(
              name, type.fromJson(json.isEmpty() ? "{}" : json));
      byte[] bytes = choice.encode(value);
      return new Encoded(
          bytes,
          shardKey.flatMap(key -> isCommand ? key.ofCommand(bytes) : key.ofQuery(bytes)),
          isCommand && schema.version() > 0 ? choice.versionOf(value) : 0);
    } catch (IllegalArgumentException | RefusedException invalid) {
      throw new HttpProblem(Kind.INVALID, String.valueOf(invalid.getMessage()));
    }
  }

  /** Whether a request contains the key of its shard. */
  boolean hasKey(boolean isCommand, String name) {
    return shardKey
        .filter(key -> (isCommand ? key.commandsWithKey() : key.queriesWithKey()).contains(name))
        .isPresent();
  }

  /** Returns the bytes of a key in an address. */
  byte[] keyOf(String word) {
    ShardKey.Type type = shardKey.map(ShardKey::type).orElse(ShardKey.Type.TEXT);
    try {
      return type == ShardKey.Type.BYTES
          ? Base64.getDecoder().decode(word)
          : type.bytesOf(type.valueOf(word.getBytes(UTF_8)));
    } catch (IllegalArgumentException invalid) {
      throw new HttpProblem(
          Kind.INVALID, "The parameter \"key\" needs the type " + type + "; bytes are in Base64.");
    }
  }

  /**
   * Returns the JSON of the result in an output; empty for {@code Void}.
   *
   * @throws HttpProblem if the output is a refusal
   * @throws IOException if it does not have the types of this version
   */
  String result(boolean isCommand, String name, byte[] output) throws IOException {
    if (output.length == 0 || (output[0] != RESULT && output[0] != REFUSAL)) {
      throw new IOException("The output is not that of a service with records");
    } else if (output[0] == REFUSAL) {
      throw refusal(output);
    }
    DataType type = request(isCommand, name).result();
    return type.kind().equals("Void")
        ? ""
        : toJson(type, Arrays.copyOfRange(output, 1, output.length));
  }

  private HttpProblem refusal(byte[] output) throws IOException {
    int end = 1;
    while (end < output.length && output[end] != VALUE) {
      end++;
    }
    String text = new String(output, 1, end - 1, UTF_8);
    String value =
        end == output.length
            ? null
            : toJson(schema.refusal(), Arrays.copyOfRange(output, end + 1, output.length));
    Kind kind = text.equals(RefusedException.DISKS_ARE_FULL) ? Kind.DISKS_FULL : Kind.REFUSED;
    return new HttpProblem(kind, text, Fate.NEVER, value);
  }
}
