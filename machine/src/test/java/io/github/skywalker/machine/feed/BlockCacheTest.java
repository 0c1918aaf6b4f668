package io.github.skywalker.machine.feed;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.EventBlock;
import io.github.skywalker.proto.StoredEvent;
import org.junit.jupiter.api.Test;

final class BlockCacheTest {
  @Test
  void theBlockThatWasNotUsedForLongestGivesWay() {
    ByteString value = ByteString.copyFrom(new byte[6 << 20]);
    EventBlock block =
        EventBlock.newBuilder().addEvents(StoredEvent.newBuilder().setValue(value)).build();
    BlockCache cache = new BlockCache();
    cache.put("a", block);
    cache.put("b", block);
    assertNotNull(cache.get("a"));
    cache.put("c", block);
    assertNull(cache.get("b"));
    assertNotNull(cache.get("a"));
    assertNotNull(cache.get("c"));
  }
}
