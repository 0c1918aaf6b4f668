package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.network.requests.ClientTransport;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
final class DialerTest {
  private static final String RELEASED = "[[\tjava.lang.Error: secret]]";

  private record FirstDetail(CompletableFuture<String> detail) implements ClientTransport.Listener {
    @Override
    public void opened(Hello answer) {}

    @Override
    public void received(List<GroupReply> replies) {
      detail.complete(replies.get(0).getDetail());
    }

    @Override
    public void closed(String reason) {
      detail.completeExceptionally(new IOException(reason));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientConvertsOnlyTheDetailsOfAnOldNode(boolean isOld) throws Exception {
    CompletableFuture<String> detail = new CompletableFuture<>();
    try (RawServer server = new RawServer(1);
        SocketLoop loop = new SocketLoop("client", Clock.SYSTEM)) {
      Dialer dialer = Dialer.ofClient(loop, "cluster", null);
      loop.execute(() -> dialer.connect(Address.of(server.member), new FirstDetail(detail)));
      try (RawNode node = server.accept()) {
        assertTrue(node.readHello().getReadsQuotations());
        GroupReply reply = GroupReply.newBuilder().setDetail(RELEASED).build();

        node.send(RawNode.frame(server.hello(1).setReadsQuotations(!isOld).build()));
        node.send(RawNode.frame(GroupReplies.newBuilder().addReplies(reply).build()));

        assertEquals(
            isOld ? ExceptionText.quote(new Error("secret")) : RELEASED,
            detail.get(Await.SECONDS, TimeUnit.SECONDS));
      } finally {
        loop.execute(dialer::close);
      }
    }
  }
}
