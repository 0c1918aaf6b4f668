package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The tables, timers and functions of a {@link TableMachine}. Its constructor adds them, and the
 * first use checks that they are complete. They do not change afterwards.
 */
final class Declarations {
  /**
   * One form of a table, of timers or of an index.
   *
   * @param timers null for a table and for an index
   */
  record Stored(Forms table, Form form, @Nullable Timers<?> timers) {}

  private final Class<?> machine;

  /** By their stored names. */
  private final Map<String, Stored> stored = new HashMap<>();

  private final List<Index<?, ?, ?>> declaredIndexes = new ArrayList<>(0);

  /** By their names. */
  private final Map<String, IndexEntries> indexes = new TreeMap<>();

  private final Map<Class<?>, Function<Object, Result>> commands = new HashMap<>();
  private final Map<Class<?>, Function<Object, Result>> queries = new HashMap<>();
  private final ReplyFunctions replies;
  private Service service;
  private Conversion conversion = Conversion.NONE;
  final Inheritance inheritance = new Inheritance(this);
  private volatile boolean isComplete;

  Declarations(Class<?> machine, Service service) {
    this.machine = machine;
    this.service = service;
    this.replies = new ReplyFunctions(machine.getName());
  }

  String machineName() {
    return machine.getName();
  }

  /** Adds a table, or the forms of some timers. */
  void addTable(Forms table, @Nullable Timers<?> timers) {
    requireIncomplete();
    String name = table.last.stage.name();
    checkArgument(
        table.last.isTimers() == (timers != null),
        "%s must pass a history of timers to the method timers, and one of a table to the method"
            + " table; see \"%s\"",
        machineName(),
        name);
    checkArgument(
        stored.values().stream().noneMatch(other -> other.table.last.stage.name().equals(name)),
        "%s declares the name \"%s\" twice",
        machineName(),
        name);
    for (Form form : table.all) {
      checkArgument(
          stored.putIfAbsent(form.storedName(), new Stored(table, form, timers)) == null,
          "%s declares the name \"%s\" twice",
          machineName(),
          form.stage.name());
      service = service.withTable(form.description());
    }
  }

  void addIndex(Index<?, ?, ?> index) {
    requireIncomplete();
    declaredIndexes.add(index);
  }

  /** The methods of an index can add to its declaration until then. */
  private void completeIndexes() {
    for (; !declaredIndexes.isEmpty(); declaredIndexes.removeLast()) {
      IndexEntries index = declaredIndexes.getLast().entries(service);
      checkState(
          indexes.putIfAbsent(index.name, index) == null,
          "%s declares the index \"%s\" twice",
          machineName(),
          index.name);
      index.table.indexes.add(index);
      for (Form form : index.forms.all) {
        stored.put(form.storedName(), new Stored(index.forms, form, null));
      }
      service = service.withTable(index.description());
    }
  }

  /** Returns the index that has a form. */
  IndexEntries indexOf(Form form) {
    return requireNonNull(indexes.get(form.stage.name()));
  }

  <C extends Command<R>, R extends @Nullable Object> void addCommand(
      Class<C> type, Function<C, R> function) {
    add(
        commands,
        service.commands(),
        type,
        request -> {
          C command = type.cast(request);
          R result = function.apply(command);
          try {
            return service.result(command, result);
          } catch (IllegalArgumentException invalid) {
            throw refusalOfResult(type, invalid);
          }
        });
  }

  <Q extends Query<R>, R extends @Nullable Object> void addQuery(
      Class<Q> type, Function<Q, R> function) {
    add(
        queries,
        service.queries(),
        type,
        request -> {
          Q query = type.cast(request);
          R result = function.apply(query);
          try {
            return service.result(query, result);
          } catch (IllegalArgumentException invalid) {
            throw refusalOfResult(type, invalid);
          }
        });
  }

  private static RefusedException refusalOfResult(Class<?> type, IllegalArgumentException invalid) {
    return new RefusedException(
        "The result of " + type.getSimpleName() + " cannot be sent: " + invalid.getMessage());
  }

  private void add(
      Map<Class<?>, Function<Object, Result>> functions,
      Collection<?> ofService,
      Class<?> type,
      Function<Object, Result> function) {
    requireIncomplete();
    checkArgument(
        ofService.contains(type),
        "%s is not one of the records of the service of %s; add it to Service.of",
        type.getName(),
        machineName());
    checkArgument(
        functions.putIfAbsent(type, function) == null,
        "%s has two functions for %s",
        machineName(),
        type.getName());
  }

  void setOnReply(Consumer<MessageReply> function) {
    requireIncomplete();
    replies.setUntyped(function);
  }

  <C extends Command<?>> Messages<C> addMessages(Messages<C> messages) {
    requireIncomplete();
    replies.add(messages);
    return messages;
  }

  ReplyFunctions replies() {
    return replies;
  }

  /** Returns the commands and queries of the machine, also while it declares its tables. */
  Service requests() {
    return service;
  }

  private void requireIncomplete() {
    checkState(
        !isComplete,
        "%s must declare its tables, timers and functions in its fields or its constructor",
        machineName());
  }

  /** Returns the service with all tables. Ends the declarations. */
  Service service() {
    if (!isComplete) {
      requireFunctions(service.commands(), commands, "onCommand");
      requireFunctions(service.queries(), queries, "onQuery");
      StatelessFields.require(machine);
      service
          .key()
          .ifPresent(key ->
              tables()
                  .forEach(table -> table.all.forEach(form -> Scopes.requireKeyFirst(key, form))));
      completeIndexes();
      conversion = Conversion.of(stored.values());
      isComplete = true;
    }
    return service;
  }

  Conversion conversion() {
    var _ = service();
    return conversion;
  }

  /** Returns all tables and timers, in the order of their first stored names. */
  List<Forms> tables() {
    return stored.values().stream()
        .filter(each -> each.form.former == null && !Layout.isIndex(each.form.keys.prefix))
        .sorted(Comparator.comparing(each -> each.form.storedName()))
        .map(Stored::table)
        .toList();
  }

  Filling filling() {
    Conversion complete = conversion();
    return new Filling(List.copyOf(indexes.values()), complete);
  }

  private void requireFunctions(
      Collection<? extends Class<?>> types, Map<Class<?>, ?> functions, String method) {
    for (Class<?> type : types) {
      checkState(
          functions.containsKey(type),
          "%s has no function for %s; call %s in its constructor",
          machineName(),
          type.getName(),
          method);
    }
  }

  Result execute(Command<?> command) {
    return requireNonNull(commands.get(classOf(command))).apply(command);
  }

  Result answer(Query<?> query) {
    var _ = service();
    return requireNonNull(queries.get(classOf(query))).apply(query);
  }

  /** A constant with a body has a class of its own. */
  private static Class<?> classOf(Object request) {
    return request instanceof Enum<?> constant ? constant.getDeclaringClass() : request.getClass();
  }

  /** Returns the form of a stored row or timer; null if the machine does not declare it. */
  @Nullable Stored find(byte[] key) {
    Stored found = stored.get(Layout.nameOf(key));
    return found != null && found.form.keys.prefix[0] == key[0] ? found : null;
  }

  /** Returns the form of a timer that is due. */
  Stored timersOf(byte[] timer) {
    Stored found = find(timer);
    checkState(
        found != null,
        "A timer of \"%s\" is due, and %s does not declare these timers. Start the node with a"
            + " release that declares them",
        Layout.nameOf(timer),
        machineName());
    return found;
  }
}
