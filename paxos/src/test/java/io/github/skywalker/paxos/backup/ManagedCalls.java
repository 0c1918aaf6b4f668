package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestBed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.function.Executable;

/** Calls that the tests of managed backups and recoveries share. */
public final class ManagedCalls {

  private ManagedCalls() {}

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static void append(Node node, int group, String value) {
    ProposeResult result = node.propose(group, bytes(value)).join();
    assertEquals(Status.OK, result.status(), result.detail());
  }

  static String valuesOf(Node node, String name) {
    int group = node.control().catalog().findGroup(name).join();
    return text(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join());
  }

  /** Like {@link ManagedRestore#of}, but the seed of the test determines the ids of the nodes. */
  public static ManagedRestore restoreOf(Path backup, List<ManagedRestore.Host> hosts)
      throws IOException {
    String random = HexFormat.of().toHexDigits(TestBed.current().world().seed());
    return ManagedRestore.read(backup, hosts, random, null);
  }

  static void assertRefused(String text, Executable call) {
    String message = assertThrows(Exception.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }
}
