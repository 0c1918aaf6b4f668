package io.github.skywalker.paxos.node.imports;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.paxos.group.copy.StateHasher;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the pieces of states, and hashes them as they arrive. The files of a state are read again
 * only if its pieces have not arrived in one sequence, for example with a second caller or after a
 * restart. Thread: the loop of imports.
 */
final class PieceWriter {
  /** The latest pieces, which belong to one state and have no gap or overlap within a file. */
  private record Sequence(Path state, String file, StateHasher hasher) {}

  private @Nullable Sequence sequence;

  /** Forgets the earlier pieces, and frees their buffer. */
  void reset() {
    sequence = null;
  }

  void write(StagedState state, String file, long offset, ByteString data) throws IOException {
    Sequence last = take(state); // A write that fails may have changed earlier bytes.
    state.write(file, offset, data);
    StateHasher hasher;
    if (last != null && last.file().equals(file) && last.hasher().size() == offset) {
      hasher = last.hasher();
    } else if (offset > 0) {
      return;
    } else if (last == null || last.file().equals(file)) {
      hasher = new StateHasher();
    } else {
      hasher = last.hasher();
      hasher.endFile(last.file());
    }
    hasher.add(data);
    sequence = new Sequence(state.directory(), file, hasher);
  }

  /** Like {@link StagedState#verify}. */
  List<Item> verify(StagedState state, ByteString fingerprint, ImportedFiles.Listener listener)
      throws IOException {
    Sequence last = take(state);
    if (last != null) {
      last.hasher().endFile(last.file());
      ImportedFiles arrived = last.hasher().finish();
      // An earlier call, whose source has changed, may have left further bytes or files.
      List<Item> sizes =
          arrived.files().stream().map(file -> new Item(file.name(), file.size(), 0)).toList();
      if (arrived.fingerprint().equals(fingerprint)
          && state.disk().exists(state.files())
          && ImportedFiles.list(state.disk(), state.files()).equals(sizes)) {
        return arrived.files();
      }
    }
    return state.verify(fingerprint, listener);
  }

  private @Nullable Sequence take(StagedState state) {
    Sequence last = sequence;
    reset();
    return last != null && last.state().equals(state.directory()) ? last : null;
  }
}
