package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Shard;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The declaration of {@link Service#withKey}. It finds the key of an encoded request without the
 * classes of the service, for tools and gateways. A key is passed as the bytes that {@link
 * Shard#indexOf} takes. Immutable. Thread: any.
 */
public final class ShardKey {
  /** The line of the key in a description, and the start of the lines of the requests. */
  static final String LINE = "shard key";

  static final String LINE_OF_REQUEST = LINE + " of ";

  /** The type of the keys of a service. */
  public enum Type {
    /** A {@code String}, whose bytes are UTF-8. */
    TEXT("String"),

    /** A {@code byte[]}. */
    BYTES("byte[]"),

    /** A {@code long}, {@code int}, {@code short} or {@code byte}, with the bytes of its text. */
    INTEGER("integer"),

    /** A {@code UUID}, with the bytes of its text. */
    UUID("UUID");

    private final String word;

    Type(String word) {
      this.word = word;
    }

    /** Returns the bytes of a key with this type. */
    public byte[] bytesOf(Object value) {
      return this == BYTES ? ((byte[]) value).clone() : value.toString().getBytes(UTF_8);
    }

    /**
     * Returns the {@code String}, {@code byte[]}, {@code Long} or {@code UUID} of a key.
     *
     * @throws IllegalArgumentException if the bytes are no number or no UUID
     */
    public Object valueOf(byte[] key) {
      return switch (this) {
        case TEXT -> new String(key, UTF_8);
        case BYTES -> key.clone();
        case INTEGER -> Long.valueOf(new String(key, UTF_8));
        case UUID -> java.util.UUID.fromString(new String(key, UTF_8));
      };
    }

    /** Returns a key as a text. That of a {@code byte[]} is in Base64. */
    public String wordOf(byte[] key) {
      return this == BYTES ? Base64.getEncoder().encodeToString(key) : new String(key, UTF_8);
    }

    /** Returns the name of the type in Java, or "integer". */
    @Override
    public String toString() {
      return word;
    }
  }

  private final Type type;
  private final int since;

  /** By the stored names of the requests that have a key. */
  final Map<String, KeyPath> commands;

  final Map<String, KeyPath> queries;

  private ShardKey(
      Type type, int since, Map<String, KeyPath> commands, Map<String, KeyPath> queries) {
    this.type = type;
    this.since = since;
    this.commands = commands;
    this.queries = queries;
  }

  static ShardKey of(String field, int since, Requests<?> commands, Requests<?> queries) {
    Map<String, KeyPath> ofCommands = commands.keyPaths(field);
    Map<String, KeyPath> ofQueries = queries.keyPaths(field);
    List<Map.Entry<String, KeyPath>> all =
        Stream.concat(ofCommands.entrySet().stream(), ofQueries.entrySet().stream()).toList();
    if (all.isEmpty()) {
      throw new IllegalArgumentException(
          "No command or query has the field "
              + Mismatch.quote(field)
              + "; pass the name of the key to withKey");
    }
    Type type = all.getFirst().getValue().type();
    for (Map.Entry<String, KeyPath> each : all) {
      if (each.getValue().type() != type) {
        throw new IllegalArgumentException(
            String.format(
                "The key of %s has the type %s, and that of %s the type %s; use one type",
                all.getFirst().getKey(), type, each.getKey(), each.getValue().type()));
      }
    }
    return new ShardKey(type, since, ofCommands, ofQueries);
  }

  /**
   * Reads the declaration in the {@linkplain Service#describe description} of a service or a group.
   *
   * @return empty if the service has no key in the version of the description
   * @throws IllegalArgumentException if the text is no description, is cut off, or was edited
   */
  public static Optional<ShardKey> of(String description) {
    Description parsed = Description.parse(description);
    Description.Line key = parsed.lines.get(LINE);
    if (key == null) {
      return Optional.empty();
    }
    Type type =
        Stream.of(Type.values())
            .filter(each -> each.word.equals(key.kind()))
            .findAny()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "This release lacks keys of the type " + Mismatch.quote(key.kind())));
    return Optional.of(
        new ShardKey(
            type,
            Math.toIntExact(key.since()),
            pathsIn(parsed, "command", type),
            pathsIn(parsed, "query", type)));
  }

  private static Map<String, KeyPath> pathsIn(Description description, String word, Type type) {
    String start = LINE_OF_REQUEST + word + " ";
    Map<String, KeyPath> paths = new HashMap<>();
    description.lines.forEach((path, line) -> {
      if (path.startsWith(start)) {
        paths.put(
            path.substring(start.length()),
            new KeyPath(List.of(line.kind().split("\\.")), type, 0));
      }
    });
    return paths;
  }

  /** Returns the type of the keys. */
  public Type type() {
    return type;
  }

  /** Returns the first version of a group in which its machine checks the keys. */
  public int since() {
    return since;
  }

  /** Returns the stored names of the commands that have a key. */
  public Set<String> commandsWithKey() {
    return Collections.unmodifiableSet(commands.keySet());
  }

  /** Returns the stored names of the queries that have a key. */
  public Set<String> queriesWithKey() {
    return Collections.unmodifiableSet(queries.keySet());
  }

  /**
   * Returns the key of an encoded command; empty if such commands have none.
   *
   * @throws IllegalArgumentException if the bytes are no command
   */
  public Optional<byte[]> ofCommand(byte[] encoded) {
    return keyIn(encoded, commands);
  }

  /** Returns the key of an encoded query, like {@link #ofCommand}. */
  public Optional<byte[]> ofQuery(byte[] encoded) {
    return keyIn(encoded, queries);
  }

  private static Optional<byte[]> keyIn(byte[] encoded, Map<String, KeyPath> paths) {
    try {
      CborReader in = new CborReader(encoded, 0, encoded.length);
      if (in.beginFields() != 1) {
        throw new Mismatch("expected the name of one type");
      }
      KeyPath path = paths.get(in.text());
      return path == null ? Optional.empty() : Optional.of(path.keyOf(in));
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Cannot find the key of ", "the request", mismatch);
    }
  }

  void describe(Description description, Requests<?> ofCommands, Requests<?> ofQueries) {
    description.addFact(LINE, new Description.Line(type.word, since, 0), since);
    describe(description, "command", commands, ofCommands);
    describe(description, "query", queries, ofQueries);
  }

  private void describe(
      Description description, String word, Map<String, KeyPath> paths, Requests<?> requests) {
    paths.forEach((name, path) ->
        description.addFact(
            LINE_OF_REQUEST + word + " " + name,
            new Description.Line(path.toString(), 0, 0),
            Math.max(since, Math.max(path.since(), requests.sinceOf(name)))));
  }
}
