package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a thousand small groups on one node, and prints their use of the process. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "counts files and threads in /proc")
@Tag("real-time")
class ManyGroupsTest {
  private static final int GROUPS = 1000;
  private static final int KEYS = 20;
  private static final int OPEN_FILES = 2048;
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  /** Stores each command as a key. A query returns the number of keys, and the first one. */
  private static final class Notes extends RocksMachine<String, String, String> {
    Notes(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String note, KeyValueStore state, Execution execution) {
      state.put(bytes(note), bytes(note.repeat(100)));
      return note;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      List<Row> rows = state.range(new byte[0], null, 2 * KEYS);
      return rows.size() + " from " + text(rows.get(0).key());
    }
  }

  @TempDir Path directory;

  private final Member self = Member.parse("1=127.0.0.1:" + FreePorts.find());

  @Test
  void allGroupsWriteCheckpointsAndRestartWithinTheBudget() throws Exception {
    long filesBefore = count("fd");
    long threadsBefore = count("task");
    try (RocksEngine engine = RocksEngine.builder().openFiles(OPEN_FILES).build()) {
      try (Node node = start(engine)) {
        for (int key = 0; key < KEYS; key++) {
          List<CompletableFuture<ProposeResult>> proposals = new ArrayList<>();
          for (int group = 0; group < GROUPS; group++) {
            proposals.add(node.propose(group, CODECS.command(group + "/" + key)));
          }
          proposals.forEach(proposal -> CODECS.result(proposal.join()));
        }
        for (int group = 0; group < GROUPS; group++) {
          assertTrue(node.control().local().checkpoint(group).get() > 0);
        }
        long files = count("fd") - filesBefore;
        long threads = count("task") - threadsBefore;
        System.out.printf("%d more files, %d more threads, %s%n", files, threads, resident());
        assertTrue(files < OPEN_FILES, () -> files + " files");
        assertTrue(threads < 100, () -> threads + " threads");
      }

      try (Node node = start(engine)) {
        for (int group = 0; group < GROUPS; group++) {
          byte[] answer = node.query(group, CODECS.query(""), ReadConsistency.LINEARIZABLE).get();
          assertEquals(KEYS + " from " + group + "/0", CODECS.result(answer));
        }
      }
    }
  }

  private Node start(RocksEngine engine) throws Exception {
    NodeOptions.Builder options =
        NodeOptions.builder().self(self).dataDirectory(directory.resolve("node"));
    for (int group = 0; group < GROUPS; group++) {
      Notes machine = new Notes(engine.open(directory.resolve("state/" + group)));
      options.group(
          GroupOptions.builder(group).foundingMembers(List.of(self)).machine(machine).build());
    }
    Node node = PaxosNode.start(options.build());
    node.ready().get();
    return node;
  }

  private static long count(String kind) throws IOException {
    return MoreFiles.listFiles(Path.of("/proc/self", kind)).size();
  }

  private static String resident() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("VmHWM"))
        .findFirst()
        .orElseThrow()
        .replaceAll("VmHWM:\\s+", "peak resident memory ");
  }
}
