package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes serve a client in ten times as many active groups as their engines have places. */
@Tag("extended")
@Tag("real-time")
class FewPlacesTest {
  /** These suffice for at most four databases. */
  private static final int OPEN_FILES = 30;

  private static final List<String> NAMES =
      IntStream.range(0, 30).mapToObj(number -> "g" + number).toList();
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  /** Appends each command to one row, so that a lost or repeated one shows. */
  private static final class Appender extends RocksMachine<String, String, String> {
    Appender(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String letter, KeyValueStore state, Execution execution) {
      String all = answer("", state) + letter;
      state.put(bytes("row"), bytes(all));
      return all;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      byte[] row = state.get(bytes("row"));
      return row == null ? "" : text(row);
    }
  }

  private final String[] addresses =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toArray(String[]::new);
  private final Node[] nodes = new Node[3];
  private final RocksEngine[] engines = new RocksEngine[3];

  @TempDir Path directory;

  private void start(int index) throws IOException {
    engines[index] = RocksEngine.builder().openFiles(OPEN_FILES).build();
    Path data = directory.resolve("node" + index);
    RocksGroupType type =
        new RocksGroupType(
            engines[index],
            data.resolve("rocks"),
            (group, database) -> group.machine(new Appender(database)).checkpointInstances(3));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(addresses[index])
            .join(addresses)
            .foundingDelay(Duration.ZERO)
            .maxClients(1)
            .groupType("rows", type)
            .build();
    nodes[index] =
        PaxosNode.start(NodeOptions.builder().dataDirectory(data).managed(managed).build());
  }

  private void stop(int index) {
    if (nodes[index] != null) {
      nodes[index].close();
      engines[index].close();
    }
  }

  @AfterEach
  void stopAll() {
    IntStream.range(0, 3).forEach(this::stop);
  }

  private static <T> List<T> inAll(Function<String, CompletableFuture<T>> call) {
    return NAMES.stream().map(call).toList().stream().map(CompletableFuture::join).toList();
  }

  private static void append(Client client, String letter, String expected) {
    inAll(name -> CODECS.on(client.group(name)).propose(letter))
        .forEach(row -> assertEquals(expected, row));
  }

  @Test
  void noCommandIsLostOrRepeatedThroughCheckpointsAndARestart() throws Exception {
    for (int index = 0; index < 3; index++) {
      start(index);
    }
    Stream.of(nodes).forEach(node -> node.ready().join());
    try (Client client = Client.connect(addresses)) {
      var _ = inAll(name -> nodes[0].group(name).create("rows", 3));
      append(client, "a", "a");
      append(client, "b", "ab");
      append(client, "c", "abc");
      awaitStoredRows(2);
      stop(2);
      append(client, "d", "abcd");
      start(2);
      append(client, "e", "abcde");
    }

    nodes[2].ready().join();
    for (Node node : nodes) {
      inAll(name -> CODECS.on(node.group(name)).query("", ReadConsistency.LINEARIZABLE))
          .forEach(row -> assertEquals("abcde", row));
    }
  }

  /** Checkpoints open and flush the databases, and wait for the budget of a busy node. */
  private void awaitStoredRows(int index) {
    Await.slowly(60, "databases with a mark")
        .until(
            () -> {
              int marked = 0;
              for (Path database :
                  MoreFiles.listFiles(directory.resolve("node" + index + "/rocks"))) {
                marked +=
                    Files.isDirectory(database) && IdleMark.read(database).orElse(0) > 0 ? 1 : 0;
              }
              return marked;
            },
            marks -> marks > NAMES.size() / 2);
  }
}
