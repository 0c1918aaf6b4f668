package io.github.skywalker.paxos;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.paxos.ManagedCluster.ListMachine;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A {@link ListMachine} that throws at some values, after it has changed its state. */
public final class FragileMachine implements QueryMachine, CloseableMachine {
  public static final String TYPE = "fragile";

  private final ListMachine list = new ListMachine();
  private final Predicate<String> fails;
  private final AtomicInteger closes = new AtomicInteger();

  public FragileMachine(Predicate<String> fails) {
    this.fails = fails;
  }

  /** Returns a machine that throws at the values that begin with "bad". */
  public static FragileMachine atBad() {
    return new FragileMachine(value -> value.startsWith("bad"));
  }

  @Override
  public byte[] execute(Execution execution) {
    byte[] output = list.execute(execution);
    String value = ManagedCluster.text(execution.copyValue());
    if (fails.test(value) || closes() > 0) {
      throw new IllegalStateException("cannot digest " + value);
    }
    return output;
  }

  @Override
  public byte[] query(byte[] question) {
    return list.query(question);
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return list.checkpoint();
  }

  @Override
  public void close() {
    closes.incrementAndGet();
  }

  public int closes() {
    return closes.get();
  }
}
