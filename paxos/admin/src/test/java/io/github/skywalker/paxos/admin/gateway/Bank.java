package io.github.skywalker.paxos.admin.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Refusal;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The service of the gateway's tests. */
public final class Bank extends TableMachine {
  public static final String TYPE = "bank";

  record Deposit(String owner, long amount) implements Command<Long> {}

  record Withdraw(String owner, long amount) implements Command<Void> {}

  @Since(1)
  record Close(String owner) implements Command<Void> {}

  record Balance(String owner) implements Query<Optional<Long>> {}

  record Accounts() implements Query<Integer> {}

  record Echo(String owner, Sample sample) implements Query<Sample> {}

  record TooLittle(long balance) implements Refusal {}

  record Changed(long balance) {}

  enum Colour {
    RED,
    GREEN
  }

  sealed interface Figure {}

  record Circle(double radius) implements Figure {}

  record Square(int side) implements Figure {}

  record Tree(List<Tree> children) {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Sample(
      BigInteger huge,
      BigDecimal price,
      byte[] bytes,
      UUID id,
      Instant at,
      Colour colour,
      Figure figure,
      Optional<String> note,
      Map<String, Long> byName,
      Map<Integer, Boolean> byNumber,
      Tree tree) {}

  static final Service SERVICE = serviceWith();

  private static final RecordCodec<Changed> EVENTS = RecordCodec.of(Changed.class);

  private final Table<String, Long> balances = table("balances", String.class, Long.class);

  public Bank() {
    this(SERVICE);
  }

  /** Returns the machine of the next release, which has a further command. */
  static Bank next() {
    Bank bank = new Bank(serviceWith(Close.class));
    bank.onVoidCommand(Close.class, close -> bank.balances.delete(close.owner));
    return bank;
  }

  private Bank(Service service) {
    super(service);
    onCommand(Deposit.class, deposit -> add(deposit.owner, deposit.amount));
    onVoidCommand(Withdraw.class, withdraw -> add(withdraw.owner, -withdraw.amount));
    onQuery(Balance.class, query -> balances.get(query.owner));
    onQuery(Accounts.class, _ -> (int) balances.all().stream().count());
    onQuery(Echo.class, query -> query.sample.colour == Colour.GREEN ? fail() : query.sample);
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  private static Service serviceWith(Class<?>... additions) {
    Stream<Class<?>> first =
        Stream.of(
            Deposit.class,
            Withdraw.class,
            Balance.class,
            Accounts.class,
            Echo.class,
            TooLittle.class);
    return Service.of(Stream.concat(first, Stream.of(additions)).toArray(Class<?>[]::new))
        .withEvents(Changed.class)
        .withKey("owner");
  }

  private static Sample fail() {
    throw new IllegalStateException("green is a fault of this machine");
  }

  private long add(String owner, long amount) {
    long before = balances.get(owner).orElse(0L);
    if (before + amount < 0) {
      throw RefusedException.of(new TooLittle(before));
    }
    balances.put(owner, before + amount);
    effects().emit(owner.getBytes(UTF_8), EVENTS.encode(new Changed(before + amount)));
    return before + amount;
  }
}
