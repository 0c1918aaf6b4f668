package io.github.skywalker.examples.saber.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ConfiguredServers;
import io.github.skywalker.examples.saber.testing.ConfiguredServers.Product;
import io.github.skywalker.examples.saber.testing.RawClient;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the files on saber. */
@Tag("extended")
@Tag("real-time")
class ZooCfgOnSaberTest extends ZooCfgScenarios {

  @Override
  Product product() {
    return Product.SABER;
  }

  @Test
  @Tag("long")
  void aSessionWithoutEphemeralNodesContinuesInReadOnlyModeAndAfterIt() throws Exception {
    try (ConfiguredServers servers = servers(TWO + "readonlymode.enabled=true").start(0, 1);
        RawClient first = RawClient.open(servers.address(0))) {
      ConnectResponse session = first.session();
      servers.stop(1);
      Await.until("the server is read-only", () -> servers.mode(0).equals("read-only"));
      try (RawClient wrong = readOnly(servers.address(0), session.getSessionId(), new byte[16]);
          RawClient reader =
              readOnly(servers.address(0), session.getSessionId(), session.getPasswd())) {
        wrong.expectEnd();
        assertEquals(session.getSessionId(), reader.awaitSession().session().getSessionId());
        reader.succeed(Call.get("/"));
        servers.start(1);
        reader.expectEnd();
      }
      try (RawClient writer = RawClient.resume(servers.address(0), session, 0)) {
        writer.succeed(Call.create("/after", null));
      }
    }
  }
}
