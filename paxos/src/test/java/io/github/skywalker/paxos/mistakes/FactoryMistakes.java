package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.checkpoint;
import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.eager;
import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.paxos.virtual.VirtualBed;
import java.io.BufferedWriter;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStreamWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Mistakes that a trial finds by a comparison with a new machine. Rule C28. */
@NullMarked
final class FactoryMistakes {
  private FactoryMistakes() {}

  private static class WithoutDigest extends Notes {
    @Override
    public Optional<StateDigest> stateDigest() {
      return Optional.empty();
    }
  }

  /** Gets its list from outside, like a bean. Commands follow while it writes a checkpoint. */
  private static class Injected extends Notes {
    Injected(List<String> notes) {
      this.notes = notes;
    }

    @Override
    public StreamWriter captureStream() {
      byte[] held = state();
      return out -> {
        VirtualBed.work(Duration.ofSeconds(held.length == 0 ? 0 : 2));
        out.write(held);
      };
    }
  }

  /** A new machine has another checkpoint and digest than the running one with the same list. */
  private static final class Counted extends Injected {
    private int executed;

    Counted(List<String> notes) {
      super(notes);
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      executed++;
      return super.execute(execution);
    }

    @Override
    public StreamWriter captureStream() {
      int held = executed;
      StreamWriter ofNotes = super.captureStream();
      return out -> {
        out.writeInt(held);
        ofNotes.writeTo(out);
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      executed = in.readInt();
      super.restoreStream(in);
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = bytes(executed + "" + notes);
      return Optional.of(() -> held);
    }
  }

  /** Its checkpoint has the capacity of a map that each command fills and empties. */
  private static final class Serialized extends WithoutDigest {
    private Map<?, ?> loaded = new HashMap<>();

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      Map<Integer, Integer> grown = new HashMap<>(1000);
      grown.put(1, 1);
      grown.clear();
      loaded = grown;
      return bytes("");
    }

    @Override
    public StreamWriter captureStream() {
      Map<?, ?> held = loaded;
      return out -> new ObjectOutputStream(out).writeObject(held);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      try {
        loaded = (Map<?, ?>) new ObjectInputStream(in).readObject();
      } catch (ClassNotFoundException unknown) {
        throw new IOException(unknown);
      }
    }
  }

  private static Mistake failsTrial(String name, String cause, MachineSupplier machines) {
    return Mistake.reported(
        name,
        cause,
        service -> {
          service.start(eager(machines)).write(3);
          assertThrows(CompletionException.class, () -> checkpoint(service));
        });
  }

  static List<Mistake> all() {
    return List.of(
        Mistake.harmless(
            "a factory gives one list to all its machines",
            service -> {
              service.startEach(place -> {
                List<String> bean = new ArrayList<>();
                return eager(() -> new Injected(bean));
              });
              var unused = service.write(3).commandsAt(0);
              var taken = service.node(0).control().local().checkpoint(service.id());
              service.write(3);
              taken.join();
            }),
        Mistake.harmless(
            "a factory gives one list to all its machines, which also have a counter each",
            service -> {
              service.startEach(place -> {
                List<String> bean = new ArrayList<>();
                return eager(() -> new Counted(bean));
              });
              var unused = service.write(3).commandsAt(0);
              var taken = service.node(0).control().local().checkpoint(service.id());
              service.write(3);
              taken.join();
            }),
        failsTrial(
            "a restore without digests reads into a local variable",
            "has the state of a new machine",
            () ->
                new WithoutDigest() {
                  @Override
                  public void restoreStream(DataInputStream in) throws IOException {
                    var unused = split(in.readAllBytes());
                  }
                }),
        failsTrial(
            "a machine without digests does not flush its writer",
            "writes an empty checkpoint",
            () ->
                new WithoutDigest() {
                  @Override
                  public StreamWriter captureStream() {
                    String held = text(state());
                    return out ->
                        new BufferedWriter(new OutputStreamWriter(out, UTF_8)).write(held);
                  }
                }),
        failsTrial(
            "a machine with digests writes nothing",
            "has another digest",
            () ->
                new Notes() {
                  @Override
                  public StreamWriter captureStream() {
                    return out -> {};
                  }
                }),
        new Mistake(
            "no mistake: an emptied map is serialized with its capacity",
            service -> checkpoint(service.start(eager(Serialized::new)).write(3))));
  }
}
