package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.HistoryPage.Position;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.admin.data.KeyPlace;
import io.github.skywalker.paxos.admin.data.KeyPlaceOperation;
import io.github.skywalker.paxos.admin.data.Keys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * One key of a running service, as {@code restore-key} reaches it through the admin port. A request
 * is repeated while the group has no master, moves or is split. Not thread-safe.
 */
final class RemoteKey {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(3);
  private static final long PAUSE_MILLIS = 50;

  /** Keeps the lock of a restore during long work. */
  interface Renewal {
    void renew() throws IOException;
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  final String word;
  final byte[] bytes;

  /** The place at the start. */
  final KeyPlace place;

  private final DataCommand command;
  private final String name;
  private long toldAt = System.nanoTime();

  RemoteKey(DataCommand command, String name, String word) throws IOException {
    this.command = command;
    this.name = name;
    this.word = word;
    this.place = locate();
    this.bytes = Keys.bytesOf(place.types(), word);
  }

  private KeyPlace locate() throws IOException {
    return KeyPlaceOperation.read(command.ask("key-place", Map.of("name", name, "key", word)));
  }

  /** Tells the operator of long work, at most every few seconds. */
  void progress(String line) {
    if (System.nanoTime() - toldAt > PROGRESS_PERIOD.toNanos()) {
      toldAt = System.nanoTime();
      command.note(line);
    }
  }

  /** Waits a moment for something. */
  void pause(String awaited) throws IOException {
    progress("Waiting for " + awaited + ".");
    Waiting.pause(PAUSE_MILLIS, "The command was interrupted");
  }

  Restore.State propose(Restore.Step step) throws IOException {
    byte[] output = repeat(() -> send(0, step));
    return decoded(() -> Restore.SERVICE.resultOf(step, output));
  }

  <R, Q extends Query<R> & Restore.Request> R query(Q query) throws IOException {
    byte[] output = repeat(() -> send(0, query));
    return decoded(() -> Restore.SERVICE.resultOf(query, output));
  }

  /** A refusal can quote a row. */
  private static <R> R decoded(Supplier<R> decoding) throws IOException {
    try {
      return Restore.resultOf(decoding);
    } catch (IOException refusal) {
      throw new IOException(DataCommand.printable(String.valueOf(refusal.getMessage())), refusal);
    }
  }

  private <T> T repeat(Attempt<T> attempt) throws IOException {
    for (long end = System.nanoTime() + PATIENCE.toNanos(); ; ) {
      try {
        return attempt.run();
      } catch (IOException failed) {
        if (System.nanoTime() - end > 0) {
          throw failed;
        }
        pause("an answer (" + failed.getMessage() + ")");
      }
    }
  }

  private byte[] send(int node, Restore.Request request) throws IOException {
    Map<String, Object> parameters =
        Map.of(
            "name",
            name,
            "key",
            word,
            "step",
            request.getClass().getSimpleName(),
            "node",
            node == 0 ? List.of() : node,
            "request",
            Base64.getUrlEncoder().encodeToString(Restore.REQUESTS.encode(request)));
    return Base64.getDecoder().decode(Json.text(command.ask("restore-step", parameters), "output"));
  }

  /** Returns the state of the group at an instance where the key agrees with its history. */
  Restore.State awaitRest() throws IOException {
    while (true) {
      Restore.State state = propose(new Restore.Look(bytes));
      if (state.obstacle().isEmpty()) {
        return state;
      }
      pause(state.obstacle());
    }
  }

  /** Begins a walk over the changes of the key, from an instance back to a time. */
  HistoryWalk changes(long instance, long sinceMillis) throws IOException {
    KeyPlace now = repeat(this::locate);
    return new HistoryWalk(
        (node, request) -> Restore.SERVICE.resultOf(request, send(node, request)),
        now.holders(),
        now.nodes(),
        Note.changesOf(bytes),
        Position.at(instance),
        sinceMillis);
  }

  /** Reads the rows and timers of the key, each at another moment. */
  void readRows(boolean withValues, BiConsumer<byte[], byte[]> reader, Renewal renewal)
      throws IOException {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    Restore.ReadRows next = new Restore.ReadRows(bytes, new byte[0], 0, withValues);
    long rows = 0;
    for (List<Restore.Slice> page = query(next); !page.isEmpty(); page = query(next)) {
      for (Restore.Slice slice : page) {
        if (slice.offset() == 0) {
          value.reset();
        }
        value.writeBytes(slice.bytes().orElseThrow());
        if (slice.isLast()) {
          reader.accept(slice.key(), value.toByteArray());
          rows++;
        }
      }
      Restore.Slice last = page.getLast();
      next =
          last.isLast()
              ? new Restore.ReadRows(
                  bytes, Arrays.copyOf(last.key(), last.key().length + 1), 0, withValues)
              : new Restore.ReadRows(bytes, last.key(), value.size(), withValues);
      progress("Reading the key: " + rows + " rows.");
      renewal.renew();
    }
  }
}
