package io.github.skywalker.examples.journey.server.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import com.google.common.math.LongMath;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.server.cluster.Topology;
import io.github.skywalker.examples.journey.server.wire.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Executes CLIENT PAUSE and CLIENT UNPAUSE for the clients of all servers.
 *
 * <p>A server that gets CLIENT PAUSE stores the pause as a note in group 0. Each server that sees
 * the note holds back new commands, waits for its running writes, and confirms the pause in a note
 * of its own. When all live servers have confirmed, the first server sets the end of the pause and
 * replies. Thread: any.
 */
public final class ClientPause {

  /** The commands that wait. A later constant includes the earlier ones. */
  public enum Mode {
    NONE,
    WRITE,
    ALL
  }

  private static final String PAUSE_NOTE = "pause-";
  private static final String CONFIRMATION_NOTE = "paused-";

  /** How long the servers may take to confirm a pause. */
  private static final long PATIENCE_MILLIS = 15_000;

  /** A pause, with its end in milliseconds since 1970. */
  private record Pause(String id, Mode mode, long end) {
    static final Pause NONE = new Pause("-", Mode.NONE, 0);

    static Pause parse(String note) {
      List<String> words = Splitter.on(' ').splitToList(note);
      return new Pause(words.get(0), Mode.valueOf(words.get(1)), Long.parseLong(words.get(2)));
    }

    String toNote() {
      return id + " " + mode + " " + end;
    }

    /** As in Redis, a new pause neither shortens nor loosens a running one. */
    Pause extend(String newId, Mode newMode, long millis) {
      long newEnd = LongMath.saturatedAdd(System.currentTimeMillis(), millis);
      return new Pause(newId, mode.compareTo(newMode) > 0 ? mode : newMode, Math.max(end, newEnd));
    }
  }

  private record Wait(BooleanSupplier condition, CompletableFuture<Void> done) {}

  private final Clients clients;
  private final Topology topology;
  private final int self;
  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private volatile Mode mode = Mode.NONE;

  /** The pauses that have not ended, by the names of their notes. */
  private volatile Map<String, Pause> running = Map.of();

  /** The last pause of this server. Its note may still show an earlier state. */
  private volatile Pause own = Pause.NONE;

  /** The last command of this server. Guarded by {@code this}. */
  private CompletableFuture<Reply> last = completedFuture(Reply.OK);

  /** Only the thread of {@link #refresh} uses this field. */
  private CompletableFuture<?> confirmation = completedFuture(null);

  /** Creates the state of the server with the node id {@code self}. */
  public ClientPause(Clients clients, Topology topology, int self) {
    this.clients = clients;
    this.topology = topology;
    this.self = self;
  }

  public Mode mode() {
    return mode;
  }

  /** Follows the notes and the clock. Call it often, from one thread. */
  public void refresh() {
    Map<String, String> notes = topology.notes();
    Map<String, Pause> found = new TreeMap<>();
    notes.forEach((name, note) -> {
      if (name.startsWith(PAUSE_NOTE)) {
        found.put(name, Pause.parse(note));
      }
    });
    found.values().removeIf(pause -> pause.end() <= System.currentTimeMillis());
    running = found;
    Mode earlier = mode;
    mode =
        found.values().stream().map(Pause::mode).max(Comparator.naturalOrder()).orElse(Mode.NONE);
    if (mode.compareTo(earlier) < 0) {
      clients.all().forEach(ClientState::wake);
    }
    String ids = found.values().stream().map(Pause::id).collect(Collectors.joining(" "));
    if (!ids.isEmpty()
        && !ids.equals(notes.get(CONFIRMATION_NOTE + self))
        && confirmation.isDone()) {
      confirmation = confirmUnlessWriting(ids); // After a failure, the next call repeats it.
    }
    waits.removeIf(
        wait -> wait.done.isDone() || (wait.condition.getAsBoolean() && wait.done.complete(null)));
  }

  private CompletableFuture<?> confirmUnlessWriting(String ids) {
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    clients.all().forEach(client -> answers.add(client.isWriting()));
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenCompose(all ->
            answers.stream().anyMatch(CompletableFuture::join)
                ? completedFuture(null)
                : note(CONFIRMATION_NOTE + self, ids));
  }

  CompletableFuture<Reply> pause(Mode wanted, long millis) {
    return inTurn(() -> begin(wanted, millis));
  }

  private CompletableFuture<Void> begin(Mode wanted, long millis) {
    String name = PAUSE_NOTE + self;
    String id = UUID.randomUUID().toString().substring(0, 13);
    Pause seen = running.getOrDefault(name, Pause.NONE);
    Pause earlier = seen.id().equals(own.id()) ? own : seen;
    return store(earlier.extend(id, wanted, PATIENCE_MILLIS))
        .thenCompose(stored -> await(() -> isConfirmed(id)))
        .thenCompose(confirmed -> store(earlier.extend(id, wanted, millis)));
  }

  private boolean isConfirmed(String id) {
    Map<String, String> notes = topology.notes();
    return notes.getOrDefault(CONFIRMATION_NOTE + self, "").contains(id)
        && topology.liveServers().stream()
            .allMatch(server -> notes.getOrDefault(CONFIRMATION_NOTE + server, "").contains(id));
  }

  private CompletableFuture<Void> store(Pause pause) {
    return note(PAUSE_NOTE + self, pause.toNote()).thenRun(() -> own = pause);
  }

  CompletableFuture<Reply> unpause() {
    return inTurn(() -> {
      Map<String, Pause> ended = running;
      return CompletableFuture.allOf(
              ended.keySet().stream()
                  .map(name -> note(name, Pause.NONE.toNote()))
                  .toArray(CompletableFuture<?>[]::new))
          .thenCompose(
              stored -> await(() -> running.values().stream().noneMatch(ended::containsValue)));
    });
  }

  /** Runs a command after the earlier ones of this server, which may write the same note. */
  private synchronized CompletableFuture<Reply> inTurn(Supplier<CompletableFuture<Void>> command) {
    last =
        last.thenCompose(earlier -> command.get())
            .handle((done, failure) -> failure == null ? Reply.OK : describe(failure));
    return last;
  }

  private static Reply describe(Throwable failure) {
    String reason = Throwables.getRootCause(failure).getMessage();
    return Reply.error(
        "TRYAGAIN the pause cannot be changed on all servers: "
            + (reason == null ? "a server has not confirmed it in time" : reason));
  }

  private CompletableFuture<Void> note(String name, String value) {
    return topology
        .note(name, value)
        .thenAccept(result -> {
          if (result.status() != Status.OK) {
            throw new IllegalStateException(result.status() + " " + result.detail());
          }
        });
  }

  /** Waits until {@link #refresh} finds a condition true. */
  private CompletableFuture<Void> await(BooleanSupplier condition) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    waits.add(new Wait(condition, done));
    // The first note of a pause must not end before its confirmation.
    return done.orTimeout(PATIENCE_MILLIS * 2 / 3, TimeUnit.MILLISECONDS);
  }
}
