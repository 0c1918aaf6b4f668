package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Index;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.time.Instant;

/** A service for the tests of the commands that show data. */
class Shelves extends TableMachine {
  record Place(String tenant, String title) {}

  record Book(long copies, String note) {}

  record Put(String tenant, String title, long copies, String note) implements Command<Void> {}

  record Fill(String tenant, int books) implements Command<Void> {}

  record Clear(String tenant) implements Command<Void> {}

  record Has(String tenant, String title) implements Query<Boolean> {}

  static final Service SERVICE =
      Service.of(Put.class, Fill.class, Clear.class, Has.class).withKey("tenant");

  final Table<Place, Book> books = table("books", Place.class, Book.class);
  final Index<Long, Place, Book> byCopies = books.index("by-copies", Book::copies);
  final Timers<String> audits = timers("audits", String.class, _ -> {});

  Shelves() {
    super(SERVICE);
    onVoidCommand(Put.class, this::put);
    onVoidCommand(Fill.class, this::fill);
    onVoidCommand(Clear.class, clear -> books.prefix(clear.tenant()).delete());
    onQuery(Has.class, has -> books.contains(new Place(has.tenant(), has.title())));
  }

  private void put(Put put) {
    if (put.copies() < 0) {
      throw new RefusedException("Too few");
    }
    books.put(new Place(put.tenant(), put.title()), new Book(put.copies(), put.note()));
    audits.set(put.tenant(), Instant.parse("2999-01-01T00:00:00Z"));
  }

  private void fill(Fill fill) {
    for (int i = 0; i < fill.books(); i++) {
      books.put(new Place(fill.tenant(), "%05d".formatted(i)), new Book(1, ""));
    }
  }
}
