package io.github.skywalker.api.records;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands, queries, rows and events of a service. Its machine and its callers use the same
 * declaration:
 *
 * <pre>{@code
 * record Add(String name, long amount) implements Command<Long> {}
 * record Get(String name) implements Query<Optional<Long>> {}
 *
 * static final Service COUNTERS = Service.of(Add.class, Get.class);
 *
 * long sum = COUNTERS.on(client.group("counters")).call(new Add("visits", 1)).join();
 * }</pre>
 *
 * <p>{@link RecordCodec} lists the types of fields and results. Immutable: each {@code with…}
 * method returns a copy. Thread: any.
 */
public final class Service {
  private record Table(StoredTable declared, RecordCodec<?> key, Optional<RecordCodec<?>> row) {}

  private record Extension(StoredTable added, Service result) {}

  private final Requests<Command<?>> commands;
  private final Requests<Query<?>> queries;
  private final Refusals refusals;
  private final Optional<ShardKey> key;
  private final Codecs<Command<?>, Query<?>, Result> codecs;
  private final Map<String, Table> tables;
  private final @Nullable RecordCodec<?> events;
  private final int version;
  private final ServiceTypes types = new ServiceTypes(this::description, this::labelOf);

  /** The last result of {@link #withTable}, which the machines of thousands of groups share. */
  private volatile @Nullable Extension lastExtension;

  private Service(
      Requests<Command<?>> commands,
      Requests<Query<?>> queries,
      Refusals refusals,
      Optional<ShardKey> key,
      Map<String, Table> tables,
      @Nullable RecordCodec<?> events,
      int version) {
    this.commands = commands;
    this.queries = queries;
    this.refusals = refusals;
    this.key = key;
    this.codecs =
        new Codecs<>(commands.codec, queries.codec, Result.CODEC)
            .withTypes(types)
            .withRefusals(refusals);
    this.tables = tables;
    this.events = events;
    this.version = version;
  }

  /**
   * Declares the commands, queries and refusals of a service. No other class is ever decoded as
   * one.
   *
   * @param requests records that implement {@link Command}, {@link Query} or {@link Refusal}, or
   *     sealed interfaces of such records
   * @throws IllegalArgumentException if a class is none of these, two commands or two queries have
   *     the same name, or a field or a result has a type that is not supported or cannot work, such
   *     as a map with arrays as keys
   */
  public static Service of(Class<?>... requests) {
    Map<ResolvedType, Integer> declared = new LinkedHashMap<>();
    for (Class<?> each : requests) {
      try {
        Shapes.membersOf(ResolvedType.of(each))
            .forEach((member, since) -> declared.merge(member, since, Math::max));
      } catch (Mismatch mismatch) {
        throw RecordCodec.invalid("Cannot store ", each.getSimpleName(), mismatch);
      }
    }
    for (ResolvedType each : declared.keySet()) {
      if (each.as(Command.class) == null
          && each.as(Query.class) == null
          && each.as(Refusal.class) == null) {
        throw new IllegalArgumentException(
            each.raw().getName()
                + " must implement Command or Query, with the type of its result, or Refusal");
      }
    }
    Requests<Command<?>> commands = new Requests<>(Command.class, declared);
    Requests<Query<?>> queries = new Requests<>(Query.class, declared);
    Refusals refusals = new Refusals(declared);
    int version = Math.max(refusals.version(), Math.max(commands.version(), queries.version()));
    return new Service(commands, queries, refusals, Optional.empty(), Map.of(), null, version);
  }

  /**
   * Declares the key of the service, such as a tenant or an account. {@link ServiceShards} then
   * finds the shard of each request.
   *
   * <ul>
   *   <li>The key of a command or query is its field with this name, also within a field that is a
   *       record, or its field with {@link Key}.
   *   <li>A request without such a field is for a whole shard, as in {@link
   *       ServiceShards#queryAll}.
   *   <li>The key of a row or a timer is the first field of its own key.
   * </ul>
   *
   * <p>A machine with tables refuses a request for another shard, and a call that uses a row or a
   * timer of another key, even if both keys are in one shard.
   *
   * @param field the name in the Java source. Its type is one {@link ShardKey.Type} in all
   *     requests, or a record with one such field.
   * @throws IllegalArgumentException if no request has the key, one has two, a type does not fit,
   *     or the service has a key already
   */
  public Service withKey(String field) {
    return withKey(field, 0);
  }

  /**
   * Like {@link #withKey(String)}, for a service that was released without a key. A shard reaches
   * the version only if all its rows and timers belong to it.
   *
   * @param since the first version in which the machine checks the keys
   */
  public Service withKey(String field, int since) {
    if (key.isPresent()) {
      throw new IllegalArgumentException("A service has one key; call withKey once");
    }
    int needed = withVersion(since).version;
    ShardKey declared = ShardKey.of(field, since, commands, queries);
    return new Service(commands, queries, refusals, Optional.of(declared), tables, events, needed);
  }

  /** Returns the declaration of {@link #withKey}. */
  public Optional<ShardKey> key() {
    return key;
  }

  /** Returns whether a class is one of the {@link #commands}, and has a key. */
  public boolean hasKey(Class<? extends Command<?>> command) {
    return commands().contains(command)
        && key.filter(own -> own.commands.containsKey(commands.nameOf(command))).isPresent();
  }

  /**
   * Returns the key of a command, for {@link Shards#of(byte[])}; empty if it has none.
   *
   * @throws IllegalArgumentException if the service has a key, and the command is not declared, or
   *     its key is null
   */
  public Optional<byte[]> keyOf(Command<?> command) {
    return keyIn(Integer.MAX_VALUE, command);
  }

  /** Returns the key of a query, like {@link #keyOf(Command)}. */
  public Optional<byte[]> keyOf(Query<?> query) {
    return keyIn(Integer.MAX_VALUE, query);
  }

  /** Like {@link #keyOf(Command)}, for a machine: empty until the version that declares the key. */
  public Optional<byte[]> keyIn(int groupVersion, Command<?> command) {
    return key.filter(own -> own.since() <= groupVersion)
        .flatMap(own -> commands.keyOf(command, own.commands, groupVersion));
  }

  /** Returns the key of a query, like {@link #keyIn(int, Command)}. */
  public Optional<byte[]> keyIn(int groupVersion, Query<?> query) {
    return key.filter(own -> own.since() <= groupVersion)
        .flatMap(own -> queries.keyOf(query, own.queries, groupVersion));
  }

  /**
   * Adds a table to the {@linkplain #describe description} and the {@link #version}.
   *
   * @param key a class, or a {@link TypeOf#type}. A later release may not add or reorder fields.
   * @throws IllegalArgumentException if the service has another table of this name, the name has a
   *     line end, or a type is not supported
   */
  public Service withTable(String name, Type key, Type row) {
    return withTable(new StoredTable(name, key, Optional.of(row), 0, 0));
  }

  /** Like the other {@code withTable}, also for timers, and for a table with versions. */
  public Service withTable(StoredTable added) {
    Extension last = lastExtension;
    if (last == null || !last.added.equals(added)) {
      last = new Extension(added, extendedBy(added));
      lastExtension = last;
    }
    return last.result;
  }

  private Service extendedBy(StoredTable added) {
    String name = added.name();
    Table table =
        new Table(added, RecordCodec.ofType(added.key()), added.row().map(RecordCodec::ofType));
    if (added.until() == 0) { // A release can convert the rows that 0.8.0 has accepted.
      table.row.ifPresent(RecordCodec::usable);
    }
    Map<String, Table> all = new TreeMap<>(tables);
    Table before = all.put(name, table);
    if (before != null && !before.declared.equals(added)) {
      throw new IllegalArgumentException(
          "The table " + Mismatch.quote(name) + " is declared twice, with different types");
    }
    if (!name.matches(".+")) {
      throw new IllegalArgumentException(
          "The name of a table is one line of text; got " + Mismatch.quote(name));
    }
    int ofTypes = Math.max(table.key.version(), table.row.map(RecordCodec::version).orElse(0));
    int needed = Math.max(ofTypes, Math.max(added.since(), added.until()));
    return new Service(commands, queries, refusals, key, all, events, Math.max(version, needed));
  }

  /**
   * Adds the type of the events to the {@linkplain #describe description} and the {@link #version}.
   * The machine and the consumers encode and decode them with a {@link RecordCodec}.
   *
   * @throws IllegalArgumentException if the service has another type of events, or the type is not
   *     supported
   */
  public Service withEvents(Type event) {
    if (events != null && !events.type().equals(event)) {
      throw new IllegalArgumentException(
          "A service has one type of events; declare a sealed interface of all of them");
    }
    RecordCodec<?> codec = RecordCodec.ofType(event).usable();
    return new Service(
        commands, queries, refusals, key, tables, codec, Math.max(version, codec.version()));
  }

  /**
   * Raises the {@link #version} to at least a number, for a release that changes only behaviour.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public Service withVersion(int lowest) {
    if (lowest < 0) {
      throw new IllegalArgumentException("A version must not be negative; got " + lowest);
    }
    return new Service(commands, queries, refusals, key, tables, events, Math.max(version, lowest));
  }

  /**
   * Returns the highest version in the types, in the tables and in {@link #withVersion}. The
   * machine must return it from {@link io.github.skywalker.api.StateMachine#version}.
   */
  public int version() {
    return version;
  }

  /** Returns the classes of all commands. */
  public List<Class<? extends Command<?>>> commands() {
    return commands.classes();
  }

  /** Returns the classes of all queries. */
  public List<Class<? extends Query<?>>> queries() {
    return queries.classes();
  }

  /** Returns a group of a node or a client, with the types of this service. */
  public ServiceGroup on(GroupHandle group) {
    return new ServiceGroup(this, group);
  }

  /** Returns shards of a node or a client, with the types of this service. */
  public ServiceShards on(Shards shards) {
    return new ServiceShards(this, shards);
  }

  /**
   * Returns the codecs for a {@code TypedMachine} or a {@code RocksMachine}, and for messages.
   *
   * <p>Such a machine returns {@link #version} as its own, and executes a command like this:
   *
   * {@snippet :
   * protected Result apply(Command<?> command, Execution execution) {
   *   COUNTERS.requireVersion(command, execution.version());
   *   if (command instanceof Add add) {
   *     return COUNTERS.result(add, sums.merge(add.name(), add.amount(), Long::sum));
   *   }
   *   throw new RefusedException("unknown command");
   * }
   * }
   */
  public Codecs<Command<?>, Query<?>, Result> codecs() {
    return codecs;
  }

  /**
   * Encodes the result of a command, for its machine to return.
   *
   * @throws IllegalArgumentException if the command is not declared, or the value cannot be encoded
   */
  public <R extends @Nullable Object> Result result(Command<R> command, R value) {
    return commands.encodeResult(command, value);
  }

  /** Encodes the answer to a query, like {@link #result(Command, Object)}. */
  public <R extends @Nullable Object> Result result(Query<R> query, R value) {
    return queries.encodeResult(query, value);
  }

  /**
   * Decodes the output of a command.
   *
   * @throws RefusedException if the machine has refused the command
   * @throws io.github.skywalker.api.NoOutputException if the output cannot be decoded
   */
  public <R extends @Nullable Object> R resultOf(Command<R> command, byte[] output) {
    return decode(command, codecs.result(output));
  }

  /** Decodes the answer to a query, like {@link #resultOf(Command, byte[])}. */
  @SuppressWarnings({"unchecked", "NullAway"}) // The query's class has declared R.
  public <R extends @Nullable Object> R resultOf(Query<R> query, byte[] answer) {
    return (R) queries.decodeResult(query, codecs.result(answer));
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // The command's class has declared R.
  <R extends @Nullable Object> R decode(Command<R> command, Result result) {
    return (R) commands.decodeResult(command, result);
  }

  /** Returns the version that a group needs for a command; see {@link RecordCodec#versionOf}. */
  public int versionOf(Command<?> command) {
    return commands.codec.versionOf(command);
  }

  /**
   * Refuses a command that is newer than its group. A call never sends one, but a message or a
   * proposal of bytes can. A machine calls this method before it executes a command.
   *
   * @param groupVersion the {@link io.github.skywalker.api.Execution#version} of the command
   * @throws RefusedException if the command needs a higher version
   */
  public void requireVersion(Command<?> command, int groupVersion) {
    int needed = groupVersion >= version ? 0 : versionOf(command);
    if (needed > groupVersion) {
      throw new RefusedException(
          "The command needs version " + needed + ", and the group has version " + groupVersion);
    }
  }

  /**
   * Returns a text that describes the stored form of all types. Keep it with each release, for
   * {@link #forbiddenChangesSince}.
   */
  public String describe() {
    return types.describe(version);
  }

  /**
   * Compares the types with those of an earlier release.
   *
   * @param description the text that {@link #describe} has returned in that release
   * @return one sentence for each forbidden change, with its place and its remedy
   * @throws IllegalArgumentException if the text is no description, is cut off, or was edited
   */
  public List<String> forbiddenChangesSince(String description) {
    List<String> changes = new ArrayList<>(types.conflictsWith(description));
    long released = Description.parse(description).version;
    if (version < released) {
      changes.addFirst(
          String.format(
              "The version has fallen from %s to %s. Keep it with Service.withVersion.",
              released, version));
    }
    return changes;
  }

  /** Returns the types, for a machine that does not use {@link #codecs}. These have them too. */
  public MachineTypes types() {
    return types;
  }

  private Optional<MachineTypes.Label> labelOf(boolean isQuery, byte[] request) {
    return isQuery
        ? queries.labelOf(request, key.map(own -> own.queries).orElse(Map.of()))
        : commands.labelOf(request, key.map(own -> own.commands).orElse(Map.of()));
  }

  private Description description(long inVersion) {
    Description description = new Description(inVersion);
    commands.describe("command", description);
    queries.describe("query", description);
    refusals.describe(description);
    key.ifPresent(own -> own.describe(description, commands, queries));
    tables.forEach((name, table) -> {
      String kind = table.declared.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      String path = kind + " \"" + name + '"';
      description.addKey("key of " + path, table.declared, table.key.shape());
      table.row.ifPresent(
          row -> description.addDependent("row of " + path, table.declared.since(), row.shape()));
    });
    if (events != null) {
      description.add("event", 0, events.shape());
    }
    return description;
  }
}
