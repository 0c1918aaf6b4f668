package io.github.skywalker.paxos.node.imports;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a fingerprint of the state of any machine. If a load leaves it unchanged, the machine has
 * found nothing. Thread: the loop of imports.
 */
final class StatePrint {
  private static final Logger log = LoggerFactory.getLogger(StatePrint.class);

  private StatePrint() {}

  /** Returns the digest; empty if the machine has none. */
  static Optional<ByteString> ofDigest(StateMachine machine) throws IOException {
    try (StateDigest digest = machine.stateDigest().orElse(null)) {
      return digest == null ? Optional.empty() : Optional.of(ByteString.copyFrom(digest.compute()));
    }
  }

  /** Returns the fingerprint of a checkpoint, which it writes beside a state and deletes again. */
  static Optional<ByteString> ofCheckpoint(Checkpoint checkpoint, StagedState state)
      throws IOException {
    Path directory = state.scratch().resolve("print");
    state.disk().createDirectories(directory);
    try (Checkpoint.Snapshot snapshot = checkpoint.capture()) {
      snapshot.writeTo(directory);
      return Optional.of(ImportedFiles.read(state.disk(), directory, _ -> {}).fingerprint());
    } finally {
      DurableFiles.deleteTreeIfExists(state.disk(), directory);
    }
  }

  interface Source {
    Optional<ByteString> take() throws IOException;
  }

  /** Returns empty after a failure. A replica never asks a machine that has executed nothing. */
  static Optional<ByteString> ofNewMachine(Source source) {
    try {
      return source.take();
    } catch (IOException | RuntimeException tooEarly) {
      log.debug("A new machine has no fingerprint.", printable(tooEarly));
      return Optional.empty();
    }
  }
}
