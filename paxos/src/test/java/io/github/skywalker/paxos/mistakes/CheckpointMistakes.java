package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.virtual.VirtualBed;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Mistakes in checkpoints, in their loading, and in digests. Rules C25 to C28. */
@NullMarked
final class CheckpointMistakes {
  private static final String UNREADABLE = "cannot load its own checkpoint";
  private static final String OTHER_DIGEST = "has another digest";
  private static final String OBJECT = "is passed as an object";
  private static final String CHANGED = "has changed since a machine has linked it";

  private CheckpointMistakes() {}

  /** Compresses its checkpoints, and forgets to finish the stream from a number of notes on. */
  static class Zipped extends Notes {
    private final int finishesBelow;

    Zipped(int finishesBelow) {
      this.finishesBelow = finishesBelow;
    }

    @Override
    public StreamWriter captureStream() {
      byte[] held = state();
      boolean finishes = notes.size() < finishesBelow;
      return out -> {
        GZIPOutputStream zip = new GZIPOutputStream(out);
        zip.write(held);
        if (finishes) {
          zip.finish();
        }
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      super.restoreStream(new DataInputStream(new GZIPInputStream(in)));
    }
  }

  /** Declares that its checkpoints need no trial. */
  private static Zipped untried(int finishesBelow) {
    return new Zipped(finishesBelow) {
      @Override
      public boolean needsTrial() {
        return false;
      }
    };
  }

  /** Adds the notes of a checkpoint to its own. */
  static final class Appending extends Notes {
    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      notes.addAll(split(in.readAllBytes()));
    }
  }

  /** Writes its notes to a file, and links that file into its checkpoints. */
  private static final class Linking extends Notes {
    private final Path file;
    private final boolean declaresImmutable;

    Linking(Path file, boolean declaresImmutable) {
      this.file = file;
      this.declaresImmutable = declaresImmutable;
    }

    @Override
    public @Nullable Object execute(Execution execution) throws Exception {
      Object output = super.execute(execution);
      Files.write(file, state());
      return output;
    }

    @Override
    public Snapshot capture() {
      return new Snapshot() {
        @Override
        public void writeTo(Path directory) throws IOException {
          Checkpoint.link(file, directory.resolve("state"));
        }

        @Override
        public boolean isImmutable(String name) {
          return declaresImmutable;
        }

        @Override
        public void close() {}
      };
    }
  }

  /** Returns a release that deletes the log as soon as it can. */
  static GroupType eager(MachineSupplier machines) {
    return group -> group.machine(machines).keptInstances(0).keptCheckpoints(1);
  }

  private static GroupType withoutFactory(Supplier<StateMachine> machines, int keptInstances) {
    return group -> group.machine(machines.get()).keptInstances(keptInstances);
  }

  /** Takes a checkpoint on each node, when that has all commands. */
  static Service checkpoint(Service service) {
    for (int place = 0; place < Service.NODES; place++) {
      var _ = service.commandsAt(place);
      service.node(place).control().local().checkpoint(service.id()).join();
    }
    return service;
  }

  /** Checks that no node takes a checkpoint, and returns the reason of the last one. */
  static String refusal(Service service) {
    String reason = "";
    for (int place = 0; place < Service.NODES; place++) {
      var _ = service.commandsAt(place);
      var taken = service.node(place).control().local().checkpoint(service.id());
      reason = assertThrows(CompletionException.class, taken::join).toString();
      service.awaitReady();
      GroupReport report = LocalReplica.of(service.node(place), service.id()).report();
      assertEquals(report.chosenUpTo(), report.logInstances(), "the log is kept");
    }
    return reason;
  }

  /** The checkpoints and the backup fail, the health has the cause, and the log stays. */
  private static Mistake failsTrial(String name, String cause, MachineSupplier machines) {
    return Mistake.reported(
        name,
        cause,
        service -> {
          String reason = refusal(service.start(eager(machines)).write(5));
          assertTrue(reason.contains(cause), reason);
        });
  }

  private static Mistake changesLinkedFile(String name, boolean declaresImmutable) {
    return Mistake.reported(
        name,
        CHANGED,
        service -> {
          service.startEach(place ->
              eager(() -> new Linking(service.files.resolve("notes-" + place), declaresImmutable)));
          String reason = refusal(checkpoint(service.write(3)).write(3));
          assertTrue(reason.contains(CHANGED), reason);
        });
  }

  private static Path directoryOf(Service service, int place) {
    return service.cluster.dataDirectory(place).resolve("groups/" + service.id());
  }

  /** Checks that each node has kept a checkpoint in {@code suspect}, and takes new ones. */
  private static void assertReplaced(Service service) {
    service.awaitReady();
    for (int place = 0; place < Service.NODES; place++) {
      Path directory = directoryOf(service, place);
      var _ = service.commandsAt(place);
      Wait.seconds(30).until(() -> !Files.exists(directory.resolve("unreadable")));
      assertTrue(Files.exists(directory.resolve("suspect/machine-1001/state")));
    }
    checkpoint(service);
  }

  static List<Mistake> all() {
    return Stream.of(written(), loaded(), digests()).flatMap(List::stream).toList();
  }

  private static List<Mistake> written() {
    return List.of(
        failsTrial(
            "a machine does not finish its GZIPOutputStream", "EOFException", () -> new Zipped(0)),
        Mistake.reported(
            "a machine that is passed as an object does not finish its GZIPOutputStream",
            OBJECT,
            service -> {
              var _ = refusal(service.start(withoutFactory(() -> new Zipped(0), 0)).write(5));
            }),
        Mistake.harmless(
            "commands continue while unreadable checkpoints become due on all nodes",
            service -> {
              service.start(group ->
                  group.machine(() -> new Zipped(0)).checkpointInstances(10).keptInstances(0));
              service.write(60).awaitInHealth(UNREADABLE);
              var _ = refusal(service);
            }),
        Mistake.reported(
            "the checkpoint of an object with a digest omits its state",
            OBJECT,
            service -> {
              Supplier<StateMachine> machines =
                  () ->
                      new Notes() {
                        @Override
                        public StreamWriter captureStream() {
                          return out -> out.write(0);
                        }

                        @Override
                        public void restoreStream(DataInputStream in) {}
                      };
              var _ = refusal(service.start(withoutFactory(machines, 0)).write(5));
            }),
        Mistake.refused(
            "a backup is taken of an unreadable checkpoint",
            UNREADABLE,
            service -> {
              ClusterBackup backup =
                  ClusterBackup.of(service.start(eager(() -> new Zipped(0))).write(5).node(0));
              return ""
                  + assertThrows(
                      IOException.class, () -> backup.writeTo(service.files.resolve("backup")));
            }),
        Mistake.reported(
            "only the checkpoints of a larger state are unreadable",
            UNREADABLE,
            service -> {
              service.correction = place -> eager(() -> new Zipped(Integer.MAX_VALUE));
              checkpoint(service.start(eager(() -> new Zipped(5))).write(3)).write(3);
              assertThrows(CompletionException.class, () -> checkpoint(service));
            }),
        failsTrial(
            "a machine does not flush its own buffer",
            OTHER_DIGEST,
            () ->
                new Notes() {
                  @Override
                  public StreamWriter captureStream() {
                    byte[] held = state();
                    return out -> new BufferedOutputStream(out).write(held);
                  }
                }),
        failsTrial(
            "a checkpoint lacks a part of the state",
            OTHER_DIGEST,
            () ->
                new Notes() {
                  @Override
                  public StreamWriter captureStream() {
                    byte[] held = bytes(String.join(",", notes.subList(1, notes.size())));
                    return out -> out.write(held);
                  }
                }),
        Mistake.harmless(
            "a capture takes no copy, and commands are waiting",
            service -> {
              service.start(group ->
                  group
                      .machine(() ->
                          new Notes() {
                            @Override
                            public StreamWriter captureStream() {
                              return out -> out.write(state());
                            }
                          })
                      .checkpointInstances(2));
              for (int round = 0; round < 20; round++) {
                List<CompletableFuture<ProposeResult>> calls = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                  calls.add(service.group().propose(bytes(round + "-" + i)));
                  VirtualBed.pass(Duration.ofNanos(100_000));
                }
                for (int i = 0; i < 10; i++) {
                  service.note(round + "-" + i, calls.get(i).join());
                }
              }
              service.restartAll(service.correction);
            }),
        Mistake.reported(
            "a state is not serializable",
            "NotSerializableException",
            service -> {
              MachineSupplier machines =
                  () ->
                      new Notes() {
                        @Override
                        public StreamWriter captureStream() {
                          return out -> new ObjectOutputStream(out).writeObject(this);
                        }
                      };
              service.start(eager(machines)).write(2);
              Wait.seconds(30).until(() -> service.node(0).health().warnings().isEmpty());
              var _ = refusal(service);
              assertEquals(
                  List.of(), service.node(0).health().warnings(), "one failure is no warning");
              var _ = refusal(service.write(1));
            }),
        changesLinkedFile("a machine links a file, and writes to it again", false),
        changesLinkedFile("a machine writes to a file that it has called immutable", true));
  }

  private static List<Mistake> loaded() {
    return List.of(
        failsTrial(
            "a restore reads another format than the capture writes",
            UNREADABLE,
            () ->
                new Notes() {
                  @Override
                  public void restoreStream(DataInputStream in) throws IOException {
                    notes.addAll(split(bytes(in.readUTF())));
                  }
                }),
        failsTrial(
            "a restore does nothing",
            OTHER_DIGEST,
            () ->
                new Notes() {
                  @Override
                  public void restoreStream(DataInputStream in) {}
                }),
        failsTrial(
            "a restore deletes the files of the checkpoint",
            "changes or deletes the files",
            () ->
                new Notes() {
                  @Override
                  public void restore(long instance, Path directory) throws IOException {
                    super.restore(instance, directory);
                    Files.delete(directory.resolve("state"));
                  }
                }),
        Mistake.harmless(
            "a restore does not clear the old state",
            service -> {
              service.start(eager(Appending::new)).write(3);
              var _ = service.commandsAt(2);
              service.cluster.stop(2);
              service.write(3);
              for (int place = 0; place < 2; place++) {
                var _ = service.commandsAt(place);
                service.node(place).control().local().checkpoint(service.id()).join();
                service.restart(place, eager(Appending::new)); // Drops the values in memory.
              }
              service.start(2, eager(Appending::new));
              service.awaitReady();
              var _ = service.commandsAt(2);
              assertTrue(
                  LocalReplica.of(service.node(2), service.id()).report().checkpointInstance() > 0);
            }),
        Mistake.harmless(
            "an untried checkpoint is unreadable, and the whole log is there",
            service -> {
              checkpoint(service.start(withoutFactory(() -> untried(0), 1000)).write(5));
              service.restartAll(place -> eager(() -> new Zipped(1000)));
              assertReplaced(service);
            }),
        Mistake.harmless(
            "an untried checkpoint is unreadable, and an older one is there",
            service -> {
              checkpoint(
                  checkpoint(service.start(withoutFactory(() -> untried(5), 0)).write(3)).write(3));
              GroupReport report = LocalReplica.of(service.node(0), service.id()).report();
              assertTrue(report.logInstances() < report.chosenUpTo());
              service.restartAll(place -> eager(() -> new Zipped(1000)));
              assertReplaced(service);
            }),
        Mistake.harmless(
            "a release changes the format of both checkpoints, and the whole log is there",
            service -> {
              checkpoint(
                  checkpoint(
                          service
                              .start(group -> group.machine(Notes::new).keptInstances(1000))
                              .write(3))
                      .write(3));
              service.restartAll(place -> eager(() -> new Zipped(1000)));
              assertReplaced(service);
            }),
        Mistake.reported(
            "a release changes the format of both checkpoints, and the log is deleted",
            "ZipException",
            service -> {
              checkpoint(
                  checkpoint(
                          service
                              .start(group -> group.machine(Notes::new).keptInstances(0))
                              .write(3))
                      .write(3));
              long newest =
                  LocalReplica.of(service.node(0), service.id()).report().checkpointInstance();
              service.restartAll(place -> eager(() -> new Zipped(1000)));
              VirtualBed.pass(Duration.ofSeconds(10));
              assertTrue(Files.exists(directoryOf(service, 0).resolve("checkpoint-" + newest)));
            }));
  }

  private static List<Mistake> digests() {
    return List.of(
        failsTrial(
            "a digest depends on the identity of an object",
            OTHER_DIGEST,
            () ->
                new Notes() {
                  @Override
                  public Optional<StateDigest> stateDigest() {
                    return Optional.of(() -> bytes("" + System.identityHashCode(notes)));
                  }
                }),
        failsTrial(
            "a digest contains a counter that no checkpoint has",
            OTHER_DIGEST,
            () ->
                new Notes() {
                  private int executed;

                  @Override
                  public @Nullable Object execute(Execution execution) throws Exception {
                    executed++;
                    return super.execute(execution);
                  }

                  @Override
                  public Optional<StateDigest> stateDigest() {
                    byte[] held = bytes(executed + "" + notes);
                    return Optional.of(() -> held);
                  }
                }),
        Mistake.reported(
            "a digest throws",
            "not written yet",
            service -> {
              MachineSupplier machines =
                  () ->
                      new Notes() {
                        @Override
                        public Optional<StateDigest> stateDigest() {
                          throw new UnsupportedOperationException("not written yet");
                        }
                      };
              var _ = refusal(service.start(eager(machines)).write(3));
              var _ = refusal(service.write(1));
            }));
  }
}
