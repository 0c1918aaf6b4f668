package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Skywalker as the system under test. */
public final class SkywalkerSystem implements SystemUnderTest {

  @Override
  public String name() {
    return "skywalker";
  }

  @Override
  public List<String> addresses() {
    return members().stream().map(Member::toString).toList();
  }

  @Override
  public LoadedEndpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    List<Member> members = addresses.stream().map(Member::parse).toList();
    return new LocalNode(members.get(id - 1), members, work, directory);
  }

  @Override
  public Endpoint startClient(List<String> addresses, Workload work, Path directory)
      throws IOException {
    return new LocalClient(
        addresses.stream().map(Member::parse).map(ManagedGroups::addressOf).toList(), work);
  }

  /** Finds three free addresses. */
  public static List<Member> members() {
    String loopback = InetAddress.getLoopbackAddress().getHostAddress();
    List<Member> members = new ArrayList<>();
    for (int port : FreePorts.find(NODES)) {
      members.add(new Member(members.size() + 1, loopback, port));
    }
    return members;
  }
}
