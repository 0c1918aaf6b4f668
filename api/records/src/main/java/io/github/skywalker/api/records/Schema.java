package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The types of a service as its description states them, for programs that lack its classes:
 *
 * <pre>{@code
 * Schema schema = Schema.parse(COUNTERS.describe());
 * Object add = schema.command().fromJson("{\"Add\": {\"name\": \"visits\", \"amount\": 1}}");
 * group.propose(schema.command().encode(add));
 * }</pre>
 *
 * <p>Immutable. Thread: any.
 */
public final class Schema {
  private static final Pattern KEY = Pattern.compile("key of ((?:table|timers) \"(.+)\")");
  private static final Pattern INDEX = Pattern.compile("key of (unique )?index \"(.+)\"");

  /**
   * A command or a query.
   *
   * @param name the stored name
   * @param type the record or enum, without the name that {@link #command} adds
   */
  public record Request(String name, DataType type, DataType result) {}

  /**
   * A table or a set of timers.
   *
   * @param name the stored name. That of a converted table ends with {@code @} and a version.
   * @param row empty for timers
   * @param since the first version that stores rows under this name
   * @param until the version that has converted or removed it; 0 if none has
   */
  public record Table(String name, DataType key, Optional<DataType> row, int since, int until) {}

  /**
   * An index of a table.
   *
   * @param name the names of the table and of the index, with a slash between them
   * @param value the type by which it finds rows
   * @param until the version that has removed it; 0 if none has
   */
  public record Index(String name, DataType value, boolean isUnique, int until) {}

  private final int version;
  private final DataType command;
  private final DataType query;
  private final DataType refusal;
  private final SortedMap<String, Request> commands;
  private final SortedMap<String, Request> queries;
  private final Optional<DataType> event;
  private final List<Table> tables;
  private final List<Index> indexes;

  private Schema(Description description) {
    DescribedTypes types = new DescribedTypes(description);
    version = Math.toIntExact(description.version);
    command = types.choiceOf("command");
    query = types.choiceOf("query");
    refusal = types.choiceOf("refusal");
    commands = requests("command", command, types);
    queries = requests("query", query, types);
    event = types.find("event");
    List<Table> found = new ArrayList<>();
    description.lines.forEach((path, line) -> {
      Matcher key = KEY.matcher(path);
      if (key.matches()) {
        found.add(
            new Table(
                key.group(2),
                types.get(path),
                types.find("row of " + key.group(1)),
                Math.toIntExact(line.since()),
                Math.toIntExact(line.until())));
      }
    });
    tables = List.copyOf(found);
    indexes =
        description.lines.keySet().stream()
            .map(INDEX::matcher)
            .filter(Matcher::matches)
            .map(index ->
                new Index(
                    index.group(2),
                    types.get(index.group()),
                    index.group(1) != null,
                    Math.toIntExact(requireNonNull(description.lines.get(index.group())).until())))
            .toList();
  }

  private static SortedMap<String, Request> requests(
      String word, DataType choice, DescribedTypes types) {
    SortedMap<String, Request> all = new TreeMap<>();
    for (DataType.Part each : choice.parts()) {
      DataType result = types.get("result of " + word + " " + each.name());
      all.put(each.name(), new Request(each.name(), each.type(), result));
    }
    return Collections.unmodifiableSortedMap(all);
  }

  /**
   * Reads a description.
   *
   * @param description a result of {@link Service#describe}, or the one that a group stores
   * @throws IllegalArgumentException if the text is no description, is cut off, or was edited
   */
  public static Schema parse(String description) {
    return new Schema(Description.parse(requireNonNull(description, "description")));
  }

  /** Returns the version that is described. */
  public int version() {
    return version;
  }

  /** Returns the type of the bytes of all commands. It is like a sealed interface of them. */
  public DataType command() {
    return command;
  }

  /** Returns the type of the bytes of all queries. It is like a sealed interface of them. */
  public DataType query() {
    return query;
  }

  /** Returns the type of the bytes of all typed refusals. It is like a sealed interface of them. */
  public DataType refusal() {
    return refusal;
  }

  /** Returns the commands by their names. */
  public SortedMap<String, Request> commands() {
    return commands;
  }

  /** Returns the queries by their names. */
  public SortedMap<String, Request> queries() {
    return queries;
  }

  /** Returns the type of the events; empty if the service declares none. */
  public Optional<DataType> event() {
    return event;
  }

  /** Returns the indexes of all tables. */
  public List<Index> indexes() {
    return indexes;
  }

  /** Returns the tables and then the timers, each in the order of their names. */
  public List<Table> tables() {
    return tables;
  }
}
