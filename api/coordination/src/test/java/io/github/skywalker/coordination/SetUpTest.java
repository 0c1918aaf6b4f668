package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@VirtualTime
@Tag("extended")
class SetUpTest extends ThreeNodes {

  private static void assertStartFails(TestProcess process, String cause) {
    String message =
        assertThrows(CompletionException.class, () -> await(process.coordination.ready()))
            .getMessage();
    assertTrue(message.contains(cause), message);
  }

  @Test
  void aCandidateWaitsForItsGroup() {
    TestProcess a = new TestProcess(handle("later"), "a", OPTIONS);
    Candidacy candidacy = a.coordination.campaign("job");
    assertStartFails(a, "The group later is not usable");
    cluster.node(0).group("later").create(Coordination.TYPE, 3).join();
    Wait.seconds(5).until(() -> candidacy.leadership().isPresent());
  }

  @Test
  void aGroupOfAnotherTypeGetsNoCommand() {
    cluster.node(0).group("list").create(ManagedCluster.TYPE, 3).join();
    TestProcess a = new TestProcess(handle("list"), "a", OPTIONS);
    a.coordination.campaign("job");
    assertStartFails(a, "feed");
    await(a.coordination.closeAsync());
    assertEquals(0, cluster.node(0).group("list").query(new byte[0]).join().length);
  }

  @Test
  void aClientThatMayNotSubscribeIsToldTheOption() throws IOException {
    stopCluster();
    clientsMaySubscribe = false;
    found("second");
    assertStartFails(new TestProcess(handle(GROUP), "a", OPTIONS), "clientsMaySubscribe");
  }
}
