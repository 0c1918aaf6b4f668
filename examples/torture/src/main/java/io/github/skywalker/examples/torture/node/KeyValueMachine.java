package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.examples.torture.history.OperationKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/** The state machine of a group: its keys in memory, and a digest of all executed commands. */
final class KeyValueMachine implements QueryMachine {

  /**
   * Identifies the executed commands.
   *
   * @param instance the last instance with a command
   * @param executions the number of commands
   * @param hash a hash of all commands in their order
   */
  public record Digest(long instance, long executions, long hash) {}

  private static final byte MISMATCH = 0;
  private static final byte CHANGED = 1;

  private final Map<String, String> state = new ConcurrentHashMap<>();
  private volatile Digest digest = new Digest(0, 0, 0);

  /** Returns the value of a key; empty if it does not exist. Thread: any, after a read barrier. */
  String get(String key) {
    return state.getOrDefault(key, "");
  }

  Digest digest() {
    return digest;
  }

  /** Returns a hash of all keys and values, which does not depend on their order. */
  long stateHash() {
    long sum = 0;
    for (Map.Entry<String, String> each : state.entrySet()) {
      sum += mix(each.getKey().hashCode() * 31L + each.getValue().hashCode());
    }
    return sum;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() {
            return new KeyValueSnapshot(digest, Map.copyOf(state));
          }

          @Override
          public boolean needsTrial() {
            return false; // Other threads read this object, and the checker compares the states.
          }

          @Override
          public void restore(long instance, Path directory) throws IOException {
            KeyValueSnapshot file = KeyValueSnapshot.read(directory);
            if (file.digest().instance() > instance) {
              throw new IOException(
                  "The checkpoint of instance "
                      + instance
                      + " contains a command of instance "
                      + file.digest().instance());
            }
            state.keySet().retainAll(file.state().keySet()); // Other threads read meanwhile.
            state.putAll(file.state());
            digest = file.digest();
          }
        });
  }

  /** A new shard keeps its sibling's keys, so a request to the wrong one finds an old value. */
  @Override
  public Optional<Splitting> splitting() {
    return Optional.of(
        new Splitting() {
          @Override
          public Optional<String> obstacle(int version) {
            return Optional.empty();
          }

          @Override
          public long heapBytes() {
            return state.values().stream().mapToLong(String::length).sum();
          }

          @Override
          public void onSplit(Shard shard, int firstCount) {}
        });
  }

  /** Executes a command. See {@link #isMismatch} for the output. */
  @Override
  public byte[] execute(Execution execution) throws IOException {
    note(execution);
    Command command = Command.decode(execution.copyValue());
    String before = get(command.key());
    if (command.kind() == OperationKind.CAS && !before.equals(command.expected())) {
      return new byte[] {MISMATCH};
    }
    boolean appends = command.kind() == OperationKind.APPEND && !before.isEmpty();
    state.put(command.key(), appends ? before + " " + command.value() : command.value());
    return new byte[] {CHANGED};
  }

  /** Whether an output says that a compare-and-set has found another value than expected. */
  static boolean isMismatch(Object output) {
    return ((byte[]) output)[0] == MISMATCH;
  }

  /** Returns the value of the key that the question names. */
  @Override
  public byte[] query(byte[] question) {
    return get(new String(question, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
  }

  private void note(Execution execution) throws IOException {
    Digest last = digest;
    if (execution.instance() < last.instance()) {
      throw new IOException(
          "Instance " + execution.instance() + " is executed after instance " + last.instance());
    }
    CRC32C crc = new CRC32C();
    crc.update(execution.value().duplicate());
    long hash = mix(last.hash() * 31 + execution.instance());
    hash = mix(hash * 31 + execution.origin());
    hash = mix(hash * 31 + crc.getValue());
    digest = new Digest(execution.instance(), last.executions() + 1, hash);
  }

  /** Spreads the bits of a number. */
  private static long mix(long number) {
    long mixed = (number ^ (number >>> 32)) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 29);
  }
}
