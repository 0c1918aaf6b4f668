package modular;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminServer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Counts its runs in a managed group on RocksDB, through a client. */
@NullMarked
public final class Main {
  private static final String ADDRESS = "127.0.0.1:7291";
  private static final byte[] KEY = {0};

  private static final Codec<Long> NUMBERS =
      new Codec<>() {
        @Override
        public byte[] encode(Long number) {
          return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }

        @Override
        public Long decode(byte[] bytes) {
          return ByteBuffer.wrap(bytes).getLong();
        }
      };

  private static final Codecs<Long, Long, Long> CODECS = new Codecs<>(NUMBERS, NUMBERS, NUMBERS);

  private Main() {}

  private static final class Counter extends RocksMachine<Long, Long, Long> {
    Counter(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected Long apply(Long added, KeyValueStore state, Execution execution) {
      long total = answer(0L, state) + added;
      state.put(KEY, NUMBERS.encode(total));
      return total;
    }

    @Override
    protected Long answer(Long query, KeyValueReader state) {
      byte[] total = state.get(KEY);
      return total == null ? 0 : ByteBuffer.wrap(total).getLong();
    }
  }

  /** Runs the program in the present directory. */
  public static void main(String[] words) throws Exception {
    try (RocksEngine engine = RocksEngine.builder().libraryDirectory(Path.of("native")).build();
        Node node = PaxosNode.start(options(engine));
        AdminServer admin = AdminServer.start(node, 0)) {
      node.ready().thenCompose(ready -> node.group("runs").create("counter", 1)).join();
      try (Client client = Client.connect(ADDRESS)) {
        System.out.println("count " + CODECS.on(client.group("runs")).propose(1L).join());
      }
      System.out.println("admin port " + admin.address().getPort());
    }
  }

  private static NodeOptions options(RocksEngine engine) {
    RocksGroupType type =
        new RocksGroupType(
            engine, Path.of("data/rocks"), (group, disk) -> group.machine(new Counter(disk)));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(ADDRESS)
            .join(ADDRESS)
            .foundingDelay(Duration.ZERO)
            .maxClients(1)
            .groupType("counter", type)
            .build();
    return NodeOptions.builder().dataDirectory(Path.of("data")).managed(managed).build();
  }
}
