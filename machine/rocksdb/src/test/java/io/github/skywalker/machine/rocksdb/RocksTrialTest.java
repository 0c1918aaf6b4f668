package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint of a database needs no second one. Rule C25. */
@Tag("real-time")
class RocksTrialTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  @TempDir Path directory;

  private static final class Words extends RocksMachine<String, String, String> {
    Words(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String word, KeyValueStore state, Execution execution) {
      state.put(bytes(word), bytes(word));
      return word;
    }

    @Override
    protected String answer(String word, KeyValueReader state) {
      return text(Objects.requireNonNullElse(state.get(bytes(word)), bytes("missing")));
    }
  }

  @Test
  void aCheckpointOpensNoSecondDatabaseAndCanBeLoaded() throws Exception {
    String address;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = "127.0.0.1:" + free.getLocalPort();
    }
    List<Words> opened = new CopyOnWriteArrayList<>();
    try (RocksEngine engine = RocksEngine.builder().build()) {
      GroupType type =
          RocksGroupType.of(
              engine,
              directory.resolve("words"),
              database -> {
                Words machine = new Words(database);
                opened.add(machine);
                return machine;
              },
              group -> group.keptInstances(0));
      ManagedOptions managed =
          ManagedOptions.builder()
              .address(address)
              .join(address)
              .foundingDelay(Duration.ZERO)
              .groupType("words", type)
              .build();
      try (Node node = PaxosNode.start(directory, managed)) {
        node.ready().get();
        int id = node.group("all").create("words", 1).get();
        var words = CODECS.on(node.group("all"));
        words.propose("one").get();
        long instance = node.control().local().checkpoint(id).get();

        assertEquals(1, opened.size());
        try (Stream<Path> files = Files.list(directory.resolve("groups/" + id))) {
          assertEquals(
              List.of("checkpoint-" + instance),
              files.map(file -> "" + file.getFileName()).toList());
        }
        words.propose("two").get();
        assertEquals("one", words.query("one").get());
        assertEquals(List.of(), node.health().warnings());
      }
      RocksEngine.delete(directory.resolve("words").resolve(onlyDatabase()));
      try (Node node = PaxosNode.start(directory, managed)) { // Loads the checkpoint.
        node.ready().get();
        assertEquals("one", CODECS.on(node.group("all")).query("one").get());
        assertEquals("two", CODECS.on(node.group("all")).query("two").get());
      }
    }
  }

  private String onlyDatabase() throws IOException {
    try (Stream<Path> all = Files.list(directory.resolve("words"))) {
      return all.map(each -> "" + each.getFileName())
          .filter(name -> !name.contains("."))
          .findFirst()
          .orElseThrow();
    }
  }
}
