package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Skywalker as the system under test: three nodes on loopback, in this JVM or in separate
 * processes.
 */
public final class SkywalkerSystem implements SystemUnderTest {

  private static final int NODES = 3;

  @Override
  public String name() {
    return "skywalker";
  }

  @Override
  public List<Endpoint> start(Workload work, Path directory) throws IOException {
    List<Member> members = members();
    List<Endpoint> endpoints = new ArrayList<>();
    try {
      for (Member self : members) {
        Path own = directory.resolve("node-" + self.nodeId());
        endpoints.add(
            work.mode() == Workload.Mode.ONE_JVM
                ? new LocalNode(self, members, work, own)
                : RemoteNode.start(self, members, work, own));
      }
      return endpoints;
    } catch (IOException | RuntimeException failed) {
      Endpoints.close(endpoints);
      throw failed;
    }
  }

  /** Finds three free addresses. */
  public static List<Member> members() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Set<Integer> ports = new TreeSet<>();
    while (ports.size() < NODES) {
      // Ports above this range are not used: the operating system may assign them to connections
      // before the nodes start.
      int port = ThreadLocalRandom.current().nextInt(10_000, 32_000);
      try (ServerSocket probe = new ServerSocket(port, 1, loopback)) {
        ports.add(probe.getLocalPort());
      } catch (IOException inUse) {
        // Try another one.
      }
    }
    List<Member> members = new ArrayList<>();
    for (int port : ports) {
      members.add(new Member(members.size() + 1, loopback.getHostAddress(), port));
    }
    return members;
  }
}
