package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import java.util.List;
import java.util.regex.Pattern;

/** The accounts of one tenant: a row with the balance for each name. Thread: apply loop. */
final class Ledger extends RocksMachine<Change, Question, List<Balance>> {
  /** The key of the number of accounts. It is sorted before all names. */
  static final byte[] COUNT = {};

  /** The highest amount and the highest balance. The sum of two such numbers fits into a long. */
  static final long MAX_AMOUNT = 999_999_999_999_999_999L;

  /** The version that has added the command {@code split}. */
  static final int SPLIT_VERSION = 1;

  /** The number of accounts that one command or question may read. */
  static final int MAX_AT_ONCE = 50_000;

  private static final int PAGE_ACCOUNTS = 1_000;
  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

  private final Release release;

  Ledger(RocksDatabase database, Release release) {
    super(database, TextFormat.CODECS, new FirstCheckpoints());
    this.release = release;
  }

  @Override
  public int version() {
    return release.machineVersion();
  }

  @Override
  protected List<Balance> apply(Change change, KeyValueStore state, Execution execution) {
    if (change instanceof Change.Open open) {
      return List.of(open(state, open.account(), execution.version()));
    }
    if (change instanceof Change.Deposit deposit) {
      return List.of(add(state, deposit.account(), valid(deposit.amount())));
    }
    if (change instanceof Change.Transfer transfer) {
      return transfer(state, transfer.from(), transfer.to(), valid(transfer.amount()));
    }
    require(execution.version() >= SPLIT_VERSION, TextFormat.UNKNOWN_COMMAND);
    Change.Split split = (Change.Split) change;
    return List.of(split(state, split.from(), valid(split.amount())));
  }

  @Override
  protected List<Balance> answer(Question question, KeyValueReader state) {
    if (question instanceof Question.Page page) {
      return after(state, page.after(), PAGE_ACCOUNTS);
    }
    return question instanceof Question.One one ? List.of(find(state, one.account())) : all(state);
  }

  private static Balance open(KeyValueStore state, String account, int version) {
    require(state.get(key(account)) == null, "the account " + account + " exists already");
    long count = count(state);
    require(version > 0 || count < 10_000, "a tenant has at most 10000 accounts");
    state.put(COUNT, Longs.toByteArray(count + 1));
    state.put(key(account), Longs.toByteArray(0));
    return new Balance(account, 0);
  }

  private static List<Balance> transfer(KeyValueStore state, String from, String to, long amount) {
    require(!find(state, from).account().equals(to), "a transfer needs two different accounts");
    return List.of(add(state, from, -amount), add(state, to, amount)); // A refusal drops both.
  }

  private Balance split(KeyValueStore state, String from, long amount) {
    add(state, from, -amount);
    List<Balance> others = all(state).stream().filter(its -> !its.account().equals(from)).toList();
    if (release != Release.FAULTY) { // The deliberate bug: that release divides by zero.
      require(!others.isEmpty(), "a split needs another account");
    }
    long share = amount / others.size();
    others.forEach(other -> add(state, other.account(), share));
    return add(state, from, amount % others.size());
  }

  private static Balance add(KeyValueStore state, String account, long amount) {
    long before = find(state, account).amount();
    long sum = before + amount;
    require(sum >= 0, "the account " + account + " has only " + before);
    require(sum <= MAX_AMOUNT, "the balance of " + account + " would exceed " + MAX_AMOUNT);
    state.put(key(account), Longs.toByteArray(sum));
    return new Balance(account, sum);
  }

  private static Balance find(KeyValueReader state, String account) {
    byte[] value = state.get(key(account));
    if (value == null) {
      throw new RefusedException("there is no account " + account + "; open it first");
    }
    return new Balance(account, Longs.fromByteArray(value));
  }

  private static List<Balance> all(KeyValueReader state) {
    require(
        count(state) <= MAX_AT_ONCE,
        "one request covers at most " + MAX_AT_ONCE + " accounts; name single accounts instead");
    return after(state, "", MAX_AT_ONCE);
  }

  private static List<Balance> after(KeyValueReader state, String name, int limit) {
    return state.range((name + '\0').getBytes(UTF_8), null, limit).stream()
        .map(row -> new Balance(new String(row.key(), UTF_8), Longs.fromByteArray(row.value())))
        .toList();
  }

  private static long count(KeyValueReader state) {
    byte[] value = state.get(COUNT);
    return value == null ? 0 : Longs.fromByteArray(value);
  }

  private static byte[] key(String account) {
    require(
        NAME.matcher(account).matches(),
        "the name of an account has 1 to 64 of the characters A-Z a-z 0-9 _ . -");
    return account.getBytes(UTF_8);
  }

  private static long valid(long amount) {
    require(amount > 0, "an amount is a whole number from 1 to " + MAX_AMOUNT);
    return amount;
  }

  private static void require(boolean holds, String reason) {
    if (!holds) {
      throw new RefusedException(reason);
    }
  }
}
