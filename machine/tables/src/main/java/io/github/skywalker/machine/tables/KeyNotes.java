package io.github.skywalker.machine.tables;

import com.google.common.base.Ascii;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.machine.tables.undo.Note;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link Note}s of a machine with a key into the history of its node. It changes no
 * state, and does nothing if the node keeps no history.
 *
 * <p>A former value is written at once. It is true even if its call is refused later. The steps of
 * jobs are no calls, because readers do not see their changes. But a row of a deleted range is
 * noted whenever it leaves the store, with the time of that deletion. Thread: apply loop.
 */
final class KeyNotes implements HistorySource {
  private static final int MAX_KEY_BYTES = 16 << 10;
  private static final int MAX_CONTENT_BYTES = 64 << 10;

  /** A larger content is cut to this size, which has the name of a command. */
  private static final int START_BYTES = 256;

  private static final int MAX_REFUSAL_CHARACTERS = 200;
  private static final int BUFFER_BYTES = 1 << 10;

  /** The notes of one call. */
  private static final class Call {
    /** Null if the call has no key. */
    final byte @Nullable [] key;

    final long millis;
    final List<Note.Message> messages = new ArrayList<>(0);

    /** The keys of the rows that a call without a key has changed. */
    final Set<byte[]> touched;

    int written;
    int deleted;
    int ranges;

    Call(byte @Nullable [] key, long millis) {
      this.key = key;
      this.millis = millis;
      this.touched = key == null ? new TreeSet<>(Arrays::compareUnsigned) : Collections.emptySet();
    }
  }

  private final Declarations declared;
  private final Optional<HistorySource> self = Optional.of(this);

  /* These are null between the instances. */
  private @Nullable Notes notes;
  private @Nullable ByteBuffer buffer;

  /** Null between the calls. */
  private @Nullable Call call;

  KeyNotes(Declarations declared) {
    this.declared = declared;
  }

  /** Returns this object if the service has a key in a version. */
  Optional<HistorySource> sourceIn(int version) {
    return declared.service().key().filter(key -> key.since() <= version).isPresent()
        ? self
        : Optional.empty();
  }

  @Override
  public void recordInto(@Nullable Notes next) {
    notes = next;
    buffer = null;
    call = null;
  }

  /** Begins a call whose changes readers see from a time on. */
  void begin(byte @Nullable [] key, long millis) {
    call = notes == null ? null : new Call(key, millis);
  }

  /** Notes the change of an entry. The values are null while readers do not see it. */
  void changed(byte[] stored, byte @Nullable [] former, byte @Nullable [] value) {
    if (call == null || !isRowOrTimer(stored) || Arrays.equals(former, value)) {
      return;
    }
    call.written += value == null ? 0 : 1;
    call.deleted += value == null ? 1 : 0;
    byte[] key = call.key == null ? touch(call, stored) : call.key;
    if (key != null) {
      write(Note.changesOf(key), new Note.Former(stored, former, call.millis, call.millis));
    }
  }

  /** Notes that the call has deleted a large range, which begins with an entry. */
  void deletedRange(byte[] first) {
    if (call != null && isRowOrTimer(first)) {
      call.ranges++;
      var _ = call.key == null ? touch(call, first) : null;
    }
  }

  /** Notes that an entry of a deleted range has left the store. */
  void removed(byte[] stored, byte[] value, DeletedRanges.Deleted range) {
    byte[] key = notes != null && isRowOrTimer(stored) ? keyOf(stored) : null;
    if (key != null) {
      write(
          Note.changesOf(key),
          new Note.Former(stored, value, range.firstMillis(), range.lastMillis()));
    }
  }

  private static boolean isRowOrTimer(byte[] stored) {
    return Layout.isRow(stored) || Layout.isTimer(stored);
  }

  private byte @Nullable [] touch(Call present, byte[] stored) {
    byte[] key = keyOf(stored);
    if (key != null) {
      present.touched.add(key);
    }
    return key;
  }

  /** Returns null for an entry of a removed table, which need not have a key. */
  byte @Nullable [] keyOf(byte[] stored) {
    Declarations.Stored found = declared.find(stored);
    int since = declared.service().key().orElseThrow().since();
    if (found == null || found.table().last.hasEndedIn(since)) {
      return null;
    }
    try {
      return StoredKeys.keyOf(
          found.form().hasEndedIn(since)
              ? found.table().last.keyFrom(found.form(), stored)
              : stored);
    } catch (IllegalStateException deletedBeforeTheKey) { // No release had to convert it.
      return null;
    }
  }

  /** Notes a message of the call. It counts unless the call is refused. */
  void message(Note.Step step, String other, byte[] command) {
    if (call != null) {
      call.messages.add(new Note.Message(step, other, command.clone()));
    }
  }

  /** Ends the call of a command. */
  void end(Execution execution, @Nullable String refusal) {
    if (notes == null || call == null) {
      return;
    }
    byte[] command = execution.copyValue();
    if (execution.sender().isPresent()) {
      message(Note.Step.RECEIVED, execution.sender().get(), command);
      end(Note.Cause.MESSAGE, execution.sender().get(), command, refusal);
    } else {
      String client = notes.clientOf(execution);
      String caller = client.isEmpty() ? "node " + execution.origin() : "client " + client;
      end(Note.Cause.COMMAND, caller, command, refusal);
    }
  }

  /** Ends a call, and notes it under each of its keys. */
  void end(Note.Cause cause, String caller, byte[] content, @Nullable String refusal) {
    Call ended = call;
    call = null;
    if (ended == null) {
      return;
    }
    boolean counts = refusal == null;
    Note note =
        new Note.Call(
            cause,
            caller,
            content.length > MAX_CONTENT_BYTES ? Arrays.copyOf(content, START_BYTES) : content,
            content.length,
            refusal == null ? null : Ascii.truncate(refusal, MAX_REFUSAL_CHARACTERS, "..."),
            counts ? ended.written : 0,
            counts ? ended.deleted : 0,
            counts ? ended.ranges : 0);
    for (byte[] key : ended.key == null ? ended.touched : List.of(ended.key)) {
      write(Note.callsOf(key), note);
      for (int i = 0; counts && i < ended.messages.size(); i++) {
        write(Note.changesOf(key), ended.messages.get(i));
      }
    }
  }

  /** Ends a call without a note of its own. */
  void endSilently() {
    call = null;
  }

  private void write(byte[] key, Note note) {
    if (notes == null || key.length > MAX_KEY_BYTES) { // No row has such a key.
      return;
    }
    if (buffer == null || buffer.capacity() < note.maxBytes()) {
      buffer = ByteBuffer.allocate(Math.max(BUFFER_BYTES, note.maxBytes()));
    }
    note.writeTo(buffer.clear());
    notes.append(key, buffer.array(), buffer.position());
  }
}
