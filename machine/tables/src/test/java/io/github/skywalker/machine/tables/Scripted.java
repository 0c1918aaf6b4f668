package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A machine whose commands, queries and timers run the functions of a test. */
final class Scripted extends TableMachine {
  record Run() implements Command<String> {}

  record Ask() implements Query<String> {}

  record RowKey(String tenant, int number) {}

  static final Service SERVICE = Service.of(Run.class, Ask.class).withVersion(2);

  /** The machine refuses the replies of this group. */
  static final String REFUSED_TARGET = "refused";

  transient Function<Scripted, Object> script = machine -> "";
  transient BiConsumer<Scripted, String> onDue = (machine, key) -> {};

  final Table<RowKey, String> rows = table("rows", RowKey.class, String.class);

  /** Its name begins with that of the other table. */
  final Table<Integer, String> log = table("rows2", Integer.class, String.class);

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
