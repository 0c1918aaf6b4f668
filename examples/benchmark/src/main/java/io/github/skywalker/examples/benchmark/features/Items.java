package io.github.skywalker.examples.benchmark.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.machine.tables.Index;
import io.github.skywalker.machine.tables.Messages;
import io.github.skywalker.machine.tables.Receipt;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableHistory;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The measured service, written as the manual teaches. Each tenant has one page of rows. */
class Items extends TableMachine {
  static final int PAGE = 1_000;

  /** So short that the timers fire within the measurement. */
  private static final Duration DELAY = Duration.ofMillis(10);

  record Key(String tenant, long id) {}

  record Item(String name, long rank, byte[] data) {}

  record Put(String tenant, long first, int rows, byte[] data) implements Command<@Nullable Void> {}

  record PutRanked(String tenant, long first, int rows, long firstRank, byte[] data)
      implements Command<@Nullable Void> {}

  record Take(String tenant) implements Command<Long> {}

  record Remind(String tenant, long id) implements Command<@Nullable Void> {}

  record Send(String tenant, long id, byte[] data) implements Command<@Nullable Void> {}

  record Emit(String tenant, byte[] data) implements Command<@Nullable Void> {}

  record Get(String tenant, long id) implements Query<Item> {}

  record GetPage(String tenant) implements Query<List<Item>> {}

  record Find(String tenant, long rank) implements Query<Optional<Item>> {}

  static final Service SERVICE =
      Service.of(
              Put.class,
              PutRanked.class,
              Take.class,
              Remind.class,
              Send.class,
              Emit.class,
              Get.class,
              GetPage.class,
              Find.class)
          .withKey("tenant");

  final Table<Key, Item> items;
  private final Table<Key, Item> ranked = table("ranked", Key.class, Item.class);
  private final Index<Long, Key, Item> byRank = ranked.index("by-rank", Item::rank);
  private final Table<Key, Long> queue = table("queue", Key.class, Long.class);
  private final Timers<Key> reminders = timers("reminders", Key.class, _ -> {});

  /** The next release counts the ranks of {@link #items} from 1, and so converts each row. */
  Items(boolean isNextRelease) {
    super(SERVICE);
    TableHistory<Key, Item> first = TableHistory.ofTable("items", Key.class, Item.class);
    items =
        table(
            isNextRelease
                ? first.rows(1, Item.class, item -> shift(item, 1), item -> shift(item, -1))
                : first);
    int firstRank = isNextRelease ? 1 : 0;
    onVoidCommand(
        Put.class, put -> put(items, put.tenant, put.first, put.rows, firstRank, put.data));
    onVoidCommand(
        PutRanked.class,
        put -> put(ranked, put.tenant, put.first, put.rows, put.firstRank, put.data));
    onCommand(Take.class, this::take);
    onVoidCommand(Remind.class, remind -> reminders.set(new Key(remind.tenant, remind.id), DELAY));
    onVoidCommand(Send.class, this::send);
    onVoidCommand(Emit.class, emit -> effects().emit(emit.tenant.getBytes(UTF_8), emit.data));
    onQuery(Get.class, get -> items.get(new Key(get.tenant, get.id)).orElseThrow());
    onQuery(
        GetPage.class,
        page -> items.prefix(page.tenant).list(PAGE).stream().map(Row::value).toList());
    onQuery(Find.class, find -> byRank.all().atLeast(find.rank).first().map(Row::value));
  }

  static String tenantOf(long row) {
    return "tenant-" + row / PAGE;
  }

  static Item item(long id, long rank, byte[] data) {
    return new Item("item-" + id, rank, data);
  }

  private static Item shift(Item item, int ranks) {
    return new Item(item.name, item.rank + ranks, item.data);
  }

  private static void put(
      Table<Key, Item> table, String tenant, long first, int rows, long firstRank, byte[] data) {
    for (int i = 0; i < rows; i++) {
      table.put(new Key(tenant, first + i), item(first + i, firstRank + i, data));
    }
  }

  /** The queue has one element: adds the next one, and takes the first. */
  private long take(Take take) {
    long head = queue.prefix(take.tenant).first().map(row -> row.key().id).orElse(0L);
    queue.put(new Key(take.tenant, head + 1), head);
    queue.delete(new Key(take.tenant, head));
    return head;
  }

  void send(Send send) {
    throw new IllegalStateException("This type of group has no messages");
  }

  /** The service with events and messages. A message makes the shards {@link #INBOX} put a row. */
  static final class WithFeed extends Items {
    static final String INBOX = "inbox-";

    private final Messages<Put> puts;

    WithFeed(Storage storage) {
      super(false);
      puts = messages(INBOX + storage, SERVICE, Put.class, WithFeed::check);
    }

    @Override
    void send(Send send) {
      puts.send(new Put(send.tenant, send.id, 1, send.data));
    }

    private static void check(Put put, Receipt<@Nullable Void> receipt) {
      if (!(receipt instanceof Receipt.Done)) {
        throw new IllegalStateException("A message to " + put.tenant + " has got " + receipt);
      }
    }
  }
}
