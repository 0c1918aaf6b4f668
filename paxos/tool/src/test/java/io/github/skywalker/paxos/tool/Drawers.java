package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Index;
import io.github.skywalker.machine.tables.Messages;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableHistory;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A service with a key, a unique index, timers, events and messages. Its version 1 converts the
 * values, renames the table, and adds a second unique index.
 */
final class Drawers<V> extends TableMachine {
  record Place(String tenant, String name) {}

  record Item(String text) {}

  record Changed(String name) {}

  record Put(String tenant, String name, String text) implements Command<Void> {}

  record Append(String tenant, String name, int characters) implements Command<Void> {}

  record Fill(String tenant, String start, int count) implements Command<Void> {}

  /** Deletes the rows whose names begin with a text. */
  record Clear(String tenant, String start) implements Command<Void> {}

  record Erase(String tenant) implements Command<Void> {}

  record Expire(String tenant, String name, Duration after) implements Command<Void> {}

  record Give(String tenant, String name, String to) implements Command<Void> {}

  /** Has no key, and deletes a row of all tenants. */
  record Purge(String name) implements Command<Void> {}

  record Explode(String tenant, String why) implements Command<Void> {}

  /** Returns each row with its timer, and then the order of the index. */
  record Dump(String tenant) implements Query<List<String>> {}

  /** Returns the number of rows, and of entries in the index. */
  record Count(String tenant) implements Query<List<Long>> {}

  static final Service SERVICE =
      Service.of(
              Put.class,
              Append.class,
              Fill.class,
              Clear.class,
              Erase.class,
              Expire.class,
              Give.class,
              Purge.class,
              Explode.class,
              Dump.class,
              Count.class)
          .withKey("tenant")
          .withEvents(Changed.class);

  private static final RecordCodec<Changed> EVENTS = RecordCodec.of(Changed.class);

  private final transient Function<String, V> toValue;
  private final transient Function<V, String> toText;
  private final Table<Place, V> items;
  private final Index<String, Place, V> byText;
  private final Timers<Place> expiry;
  private final Messages<Put> gifts;

  static Drawers<String> first() {
    return new Drawers<>(
        TableHistory.ofTable("items", Place.class, String.class), text -> text, text -> text);
  }

  static Drawers<Item> second() {
    Drawers<Item> machine =
        new Drawers<>(
            TableHistory.ofTable("items", Place.class, String.class)
                .rows(1, Item.class, Item::new, Item::text)
                .renamed(1, "goods"),
            Item::new,
            Item::text);
    var _ =
        machine
            .items
            .index(
                "by-length",
                (Item item) ->
                    item.text().startsWith("#") ? Integer.valueOf(item.text().length()) : null)
            .unique()
            .addedIn(1);
    return machine;
  }

  private Drawers(
      TableHistory<Place, V> history, Function<String, V> toValue, Function<V, String> toText) {
    super(SERVICE);
    this.toValue = toValue;
    this.toText = toText;
    this.items = table(history);
    this.byText = items.index("by-text", (V value) -> start(toText.apply(value))).unique();
    this.expiry = timers("expiry", Place.class, items::delete);
    this.gifts = messages(Put.class, (_, _) -> {});
    onVoidCommand(Put.class, this::put);
    onVoidCommand(Append.class, this::append);
    onVoidCommand(Fill.class, this::fill);
    onVoidCommand(Clear.class, clear -> items.textPrefix(clear.tenant(), clear.start()).delete());
    onVoidCommand(Erase.class, _ -> deleteKey());
    onVoidCommand(Expire.class, it -> expiry.set(new Place(it.tenant(), it.name()), it.after()));
    onVoidCommand(Give.class, this::give);
    onVoidCommand(Purge.class, this::purge);
    onVoidCommand(
        Explode.class,
        explode -> {
          throw new IllegalStateException("exploded");
        });
    onQuery(Dump.class, this::dump);
    onQuery(
        Count.class,
        count ->
            List.of(items.prefix(count.tenant()).stream().count(), byText.all().stream().count()));
  }

  private static String start(String text) {
    return text.substring(0, Math.min(text.length(), 40));
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  private void put(Put put) {
    items.put(new Place(put.tenant(), put.name()), toValue.apply(put.text()));
    effects().emit(put.tenant().getBytes(UTF_8), EVENTS.encode(new Changed(put.name())));
    if (put.text().isEmpty()) {
      throw new RefusedException("No text");
    }
  }

  private void append(Append append) {
    Place place = new Place(append.tenant(), append.name());
    String text = items.get(place).map(toText).orElse(append.name());
    items.put(place, toValue.apply(text + "x".repeat(append.characters())));
  }

  private void fill(Fill fill) {
    for (int i = 0; i < fill.count(); i++) {
      items.put(
          new Place(fill.tenant(), fill.start() + i), toValue.apply(fill.start() + i + now()));
    }
  }

  private void give(Give give) {
    Place place = new Place(give.tenant(), give.name());
    V value = items.get(place).orElseThrow(() -> new RefusedException("No such item"));
    items.delete(place);
    gifts.send(new Put(give.to(), give.name(), toText.apply(value)));
  }

  private void purge(Purge purge) {
    items.all().stream()
        .map(Row::key)
        .filter(key -> key.name().equals(purge.name()))
        .toList()
        .forEach(items::delete);
  }

  private List<String> dump(Dump dump) {
    List<String> lines = new ArrayList<>();
    for (Row<Place, V> row : items.prefix(dump.tenant())) {
      String text = toText.apply(row.value());
      lines.add(
          row.key().name()
              + "="
              + (text.length() > 100 ? text.length() + " characters" : text)
              + expiry.get(row.key()).map(time -> " until " + time).orElse(""));
    }
    byText.all().forEach(row -> lines.add(row.key().name()));
    return lines;
  }
}
