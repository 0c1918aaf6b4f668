package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The accounts of one tenant. Commands, questions and their results are text. Thread: apply loop.
 */
final class Ledger implements QueryMachine, StreamCheckpoint {
  /** Begins the result of an invalid command or question. Such a command changes nothing. */
  static final String REFUSED = "Refused: ";

  static final int MAX_ACCOUNTS = 10_000;

  /** The highest amount and the highest balance. The sum of two such numbers fits into a long. */
  static final long MAX_AMOUNT = 999_999_999_999_999_999L;

  /** The version that has added the command {@code split}. */
  static final int SPLIT_VERSION = 1;

  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");
  private static final Pattern AMOUNT = Pattern.compile("[1-9]\\d{0,17}");

  private final SortedMap<String, Long> balances = new TreeMap<>();
  private final Release release;

  Ledger(Release release) {
    this.release = release;
  }

  @Override
  public int version() {
    return release.machineVersion();
  }

  @Override
  public byte[] execute(Execution execution) {
    String[] words = new String(execution.copyValue(), UTF_8).split(" ", 5);
    return resultOf(() -> apply(words, execution.version()));
  }

  private static byte[] resultOf(Supplier<String> action) {
    try {
      return action.get().getBytes(UTF_8);
    } catch (IllegalArgumentException invalid) { // An exception of execute would halt the group.
      return (REFUSED + invalid.getMessage()).getBytes(UTF_8);
    }
  }

  /** Checks a command, executes it, and returns the new balances. */
  private String apply(String[] words, int version) {
    if (words[0].equals("open") && words.length == 2) {
      require(!balances.containsKey(name(words[1])), "the account " + words[1] + " exists already");
      require(balances.size() < MAX_ACCOUNTS, "a tenant has at most " + MAX_ACCOUNTS + " accounts");
      balances.put(words[1], 0L);
      return line(words[1]);
    }
    if (words[0].equals("deposit") && words.length == 3) {
      credit(words[1], amount(words[2]));
      return line(words[1]);
    }
    // In version 0, the result must be that of the first release: the refusal below.
    if (words[0].equals("split") && version >= SPLIT_VERSION) {
      require(words.length == 3, "the command is \"split FROM AMOUNT\"");
      return split(words[1], amount(words[2]));
    }
    require(
        words[0].equals("transfer") && words.length == 4,
        "a command is \"open ACCOUNT\", \"deposit ACCOUNT AMOUNT\" or \"transfer FROM TO AMOUNT\"");
    long amount = amount(words[3]);
    long available = balance(words[1]);
    require(!words[1].equals(words[2]), "a transfer needs two different accounts");
    require(amount <= available, "the account " + words[1] + " has only " + available);
    credit(words[2], amount); // The last step that can refuse the command.
    balances.put(words[1], available - amount);
    return line(words[1]) + line(words[2]);
  }

  /** Gives equal shares of an amount to all other accounts. The remainder stays at its source. */
  private String split(String from, long amount) {
    long available = balance(from);
    require(amount <= available, "the account " + from + " has only " + available);
    List<String> others = balances.keySet().stream().filter(name -> !name.equals(from)).toList();
    if (release != Release.FAULTY) { // The deliberate bug: that release divides by zero.
      require(!others.isEmpty(), "a split needs another account");
    }
    long share = amount / others.size();
    others.forEach(account -> requireRoom(account, share));
    others.forEach(account -> credit(account, share));
    balances.put(from, available - share * others.size());
    return line(from);
  }

  private void credit(String account, long amount) {
    requireRoom(account, amount);
    balances.put(account, balance(account) + amount);
  }

  private void requireRoom(String account, long amount) {
    require(
        balance(account) + amount <= MAX_AMOUNT,
        "the balance of " + account + " would exceed " + MAX_AMOUNT);
  }

  /** Returns the balance of the named account; of all accounts if the question is empty. */
  @Override
  public byte[] query(byte[] question) {
    Collection<String> accounts =
        question.length == 0 ? balances.keySet() : List.of(new String(question, UTF_8));
    return resultOf(() -> accounts.stream().map(this::line).collect(Collectors.joining()));
  }

  private String line(String account) {
    return account + " " + balance(account) + "\n";
  }

  private long balance(String account) {
    require(
        balances.containsKey(name(account)), "there is no account " + account + "; open it first");
    return balances.getOrDefault(account, 0L);
  }

  private static String name(String word) {
    require(
        NAME.matcher(word).matches(),
        "the name of an account has 1 to 64 of the characters A-Z a-z 0-9 _ . -");
    return word;
  }

  private static long amount(String word) {
    require(AMOUNT.matcher(word).matches(), "an amount is a whole number from 1 to " + MAX_AMOUNT);
    return Long.parseLong(word);
  }

  private static void require(boolean holds, String reason) {
    if (!holds) {
      throw new IllegalArgumentException(reason);
    }
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    SortedMap<String, Long> copy = new TreeMap<>(balances);
    return out -> {
      out.writeInt(copy.size());
      for (Map.Entry<String, Long> account : copy.entrySet()) {
        out.writeUTF(account.getKey());
        out.writeLong(account.getValue());
      }
    };
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    balances.clear();
    for (int left = in.readInt(); left > 0; left--) {
      balances.put(in.readUTF(), in.readLong());
    }
  }
}
