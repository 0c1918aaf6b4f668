package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.checkpoint;
import static io.github.skywalker.paxos.mistakes.CheckpointMistakes.eager;
import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static io.github.skywalker.paxos.mistakes.Notes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Mistakes that a comparison with a new machine shows. Rules C28, H19. */
@NullMarked
final class FactoryMistakes {
  private static final String SHARED = "has the state of another machine";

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

  private static Mistake failsTrial(String name, String cause, MachineSupplier machines) {
    return Mistake.reported(
        name,
        cause,
        service -> {
          service.start(eager(machines)).write(3);
          assertThrows(CompletionException.class, () -> checkpoint(service));
        });
  }

  /** Starts nodes whose factories give one list to all their machines. */
  private static Service startSharing(Service service, boolean hasDigest) throws IOException {
    return service.startEach(place -> {
      List<String> bean = new ArrayList<>();
      return eager(() -> {
        Notes machine = hasDigest ? new Notes() : new WithoutDigest();
        machine.notes = bean;
        return machine;
      });
    });
  }

  private static Mistake sharesWithLaterGroup(String name, boolean hasDigest) {
    return Mistake.reported(
        name,
        SHARED,
        service -> {
          startSharing(service, hasDigest).write(5);
          for (int place = 0; place < Service.NODES; place++) {
            assertEquals(5, service.commandsAt(place).size());
          }
          var _ = service.node(0).group("second").create(Service.TYPE, Service.NODES);
          service.awaitInHealth(SHARED);
          assertThrows(
              CompletionException.class, service.node(0).group("second").query(new byte[0])::join);
          assertEquals(6, service.write(1).commandsAt(0).size());
        });
  }

  /** The checkpoint might omit the list. No command is undone. */
  private static Mistake sharesInTrial(String name, Function<List<String>, Notes> machines) {
    return Mistake.reported(
        name,
        SHARED,
        service -> {
          service.startEach(_ -> {
            List<String> bean = new ArrayList<>();
            return eager(() -> machines.apply(bean));
          });
          var _ = service.write(3).commandsAt(0);
          var taken = service.node(0).control().local().checkpoint(service.id());
          service.write(3);
          assertThrows(CompletionException.class, taken::join);
          service.assertIntact();
        });
  }

  static List<Mistake> all() {
    return List.of(
        sharesWithLaterGroup("sharing: a later group gets the same list", true),
        sharesWithLaterGroup("sharing: a later group without digests gets the same list", false),
        Mistake.reported(
            "sharing: two groups get the same list while it is empty",
            SHARED,
            service -> {
              GroupHandle second = startSharing(service, true).node(0).group("second");
              second.create(Service.TYPE, Service.NODES).join();
              service.write(3);
              for (int place = 0; place < Service.NODES; place++) {
                assertEquals(3, service.commandsAt(place).size());
              }
              assertNotEquals(Status.OK, second.propose(bytes("mixed")).join().status());
              assertEquals(4, service.write(1).commandsAt(0).size());
            }),
        new Mistake(
            "no mistake: sharing: each group has a first state of its own",
            service -> {
              service.start(group -> {
                int id = group.id();
                group.machine(() -> {
                  Notes machine = new Notes();
                  machine.notes.add("group" + id);
                  return machine;
                });
              });
              GroupHandle second = service.write(3).node(0).group("second");
              second.create(Service.TYPE, Service.NODES).join();
              assertEquals("2", text(second.propose(bytes("own")).join().outputBytes()));
            }),
        sharesInTrial("a factory gives one list to all its machines", Injected::new),
        sharesInTrial(
            "a factory gives one list to all its machines, which also have a counter each",
            Counted::new),
        failsTrial(
            "a machine with digests writes nothing",
            "has another digest",
            () ->
                new Notes() {
                  @Override
                  public StreamWriter captureStream() {
                    return out -> {};
                  }
                }));
  }
}
