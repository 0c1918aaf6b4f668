package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.checkpoint;
import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.eager;
import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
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
  private static final class Injected extends Notes {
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

  private static String notesOf(Service service) {
    Request status = new Request(Operations.named("status"), List.of(), 0);
    return status.show(
        Report.of(VirtualBed.current().awaitable(status.runOn(service.node(0))).join()));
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
              Wait.seconds(30).until(() -> notesOf(service).contains("share their state"));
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
