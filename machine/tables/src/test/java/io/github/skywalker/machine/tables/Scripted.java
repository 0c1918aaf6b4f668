package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.TypeOf;
import io.github.skywalker.api.typed.RefusedException;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A machine whose commands, queries and timers run the functions of a test. */
final class Scripted extends TableMachine {
  record Run() implements Command<String> {}

  record Ask() implements Query<String> {}

  record RowKey(String tenant, int number) {}

  record Wide(long a, long b, long c, long d, long e, long f, long g, long h, long i, long j) {}

  /** Has more fields than a new row may have. */
  static final List<Wide> TOO_WIDE =
      Collections.nCopies(200_001, new Wide(0, 0, 0, 0, 0, 0, 0, 0, 0, 0));

  static final Service SERVICE = Service.of(Run.class, Ask.class).withVersion(2);

  /** The machine refuses the replies of this group. */
  static final String REFUSED_TARGET = "refused";

  transient Function<Scripted, Object> script = machine -> "";
  transient BiConsumer<Scripted, String> onDue = (machine, key) -> {};

  final Table<RowKey, String> rows = table("rows", RowKey.class, String.class);

  /** Its name begins with that of the other table. */
  final Table<Integer, String> log = table("rows2", Integer.class, String.class);

  final Table<Integer, List<Wide>> lists =
      table("lists", Integer.class, new TypeOf<List<Wide>>() {});

  final Timers<String> timers = timers("timers", String.class, key -> onDue.accept(this, key));

  Scripted() {
    super(SERVICE);
    onCommand(Run.class, run -> String.valueOf(script.apply(this)));
    onQuery(Ask.class, ask -> String.valueOf(script.apply(this)));
    onReply(reply -> {
      append("reply of " + reply.target());
      if (reply.target().equals(REFUSED_TARGET)) {
        effects().emit(new byte[0], new byte[0]);
        throw new RefusedException("locked");
      }
    });
  }

  void append(String line) {
    log.put(log.all().reversed().first().map(last -> last.key() + 1).orElse(0), line);
  }
}
