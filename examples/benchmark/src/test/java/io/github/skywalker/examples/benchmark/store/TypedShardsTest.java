package io.github.skywalker.examples.benchmark.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.Closer;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Shards;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards of a typed machine on RocksDB, on three real nodes and through a real client. */
@Tag("extended")
@Tag("real-time")
final class TypedShardsTest {
  @TempDir private Path directory;

  @Test
  void aTypedHandleWritesToTheShardOfItsKeyAndToNoOther() throws IOException {
    List<String> addresses = FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
    try (Closer closer = Closer.create()) {
      List<Node> nodes = new ArrayList<>();
      for (String address : addresses) {
        Path data = directory.resolve("node-" + nodes.size());
        nodes.add(closer.register(new StoreNode(address, addresses, data)).node());
      }
      nodes.forEach(node -> node.ready().join());
      nodes.get(0).shards("accounts").create(StoreNode.GROUP, 4, 3).join();
      Client client = Client.connect(addresses.get(1));
      closer.register(client::close);
      Shards accounts = client.shards("accounts");
      byte[] key = "tenant-7".getBytes(UTF_8);
      byte[] value = {42};

      StoreMachine.CODECS.on(accounts.of("tenant-7")).propose(List.of(new Put(key, value))).join();

      assertArrayEquals(value, StoreMachine.CODECS.on(accounts.of(key)).query(key).join());
      List<byte[]> answers = accounts.queryAll(StoreMachine.CODECS.query(key)).join();
      for (int index = 0; index < 4; index++) {
        int expected = index == Shard.indexOf(key, 4) ? value.length : 0;
        assertEquals(expected, StoreMachine.CODECS.result(answers.get(index)).length);
      }
    }
  }
}
