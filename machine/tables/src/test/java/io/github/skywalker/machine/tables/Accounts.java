package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Key;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Refusal;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.util.List;

/** Accounts with transfers. Each account notes the credits and the replies that it has got. */
final class Accounts extends TableMachine {
  record Open(String account, long balance) implements Command<Void> {}

  record Transfer(@Key String from, String to, long amount) implements Command<Void> {}

  record Credit(String account, String from, long amount) implements Command<Long> {}

  record Balance(String account) implements Query<Long> {}

  record Notes(String account) implements Query<List<String>> {}

  record Total() implements Query<Long> {}

  record NoAccount(String account) implements Refusal {}

  record Line(String account, long number) {}

  static final Service PLAIN =
      Service.of(
          Open.class,
          Transfer.class,
          Credit.class,
          Balance.class,
          Notes.class,
          Total.class,
          NoAccount.class);
  static final Service SERVICE = PLAIN.withKey("account");

  private final Table<String, Long> balances = table("balances", String.class, Long.class);
  private final Table<Line, String> notes = table("notes", Line.class, String.class);
  private final Messages<Credit> credits;

  /** Sends the credits to its own shards if the name is empty. */
  Accounts(String target) {
    super(SERVICE);
    credits =
        target.isEmpty()
            ? messages(Credit.class, this::credited)
            : messages(target, SERVICE, Credit.class, this::credited);
    onVoidCommand(Open.class, open -> balances.put(open.account(), open.balance()));
    onVoidCommand(
        Transfer.class,
        transfer -> {
          credits.send(new Credit(transfer.to(), transfer.from(), transfer.amount()));
          add(transfer.from(), -transfer.amount());
        });
    onCommand(
        Credit.class,
        credit -> {
          note(credit.account(), "got " + credit.amount());
          return add(credit.account(), credit.amount());
        });
    onQuery(Balance.class, query -> balances.get(query.account()).orElseThrow());
    onQuery(Notes.class, query -> notes.prefix(query.account()).stream().map(Row::value).toList());
    onQuery(Total.class, _ -> balances.all().stream().mapToLong(Row::value).sum());
  }

  private void credited(Credit credit, Receipt<Long> receipt) {
    switch (receipt) {
      case Receipt.Done<Long>(Long balance) -> note(credit.from(), "done " + balance);
      case Receipt.Unknown<Long> unknown -> note(credit.from(), unknown.outcome().name());
      case Receipt.Refused<Long>(RefusedException refusal) -> {
        add(credit.from(), credit.amount());
        note(
            credit.from(),
            refusal.reason().map(String::valueOf).orElse(refusal.getLocalizedMessage()));
      }
    }
  }

  private long add(String account, long amount) {
    long balance =
        balances.get(account).orElseThrow(() -> RefusedException.of(new NoAccount(account)));
    balances.put(account, balance + amount);
    return balance + amount;
  }

  private void note(String account, String text) {
    long last = notes.prefix(account).reversed().first().map(row -> row.key().number()).orElse(0L);
    notes.put(new Line(account, last + 1), text);
  }
}
