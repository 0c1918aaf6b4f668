package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;

class NewMachine implements QueryMachine, Checkpoint {
  private final Pairs pairs = new Pairs();

  @Override
  public byte[] execute(Execution command) {
    return pairs.put(command.value()).getBytes(UTF_8);
  }

  @Override
  public byte[] query(byte[] key) {
    return pairs.values.getProperty(new String(key, UTF_8), "").getBytes(UTF_8);
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    Pairs captured = pairs.copy();
    return Optional.of(() -> new TreeMap<>(captured.values).toString().getBytes(UTF_8));
  }

  @Override
  public Snapshot capture() {
    Pairs captured = pairs.copy();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        captured.save(directory);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    pairs.load(directory);
  }
}
