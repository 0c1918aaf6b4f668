package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs SOFAJRaft with its default options: it stores its log in RocksDB and syncs it. All three
 * replicas of each group are in this JVM. There is one server for each replica, which all groups
 * share.
 */
final class JRaftSystem implements SystemUnderTest {

  private static final int REPLICAS = 3;

  @Override
  public String name() {
    return "sofajraft";
  }

  @Override
  public List<Endpoint> start(Workload work, Path directory) throws IOException {
    List<PeerId> peers = peers();
    return List.of(start(peers, peers, work.groups(), directory));
  }

  /**
   * Starts one replica of each group. The other two are in other processes. Members are given as
   * ID=HOST:PORT.
   */
  static JRaftEndpoint startNode(int id, List<String> members, int groups, Path directory)
      throws IOException {
    List<PeerId> all =
        members.stream()
            .map(member -> PeerId.parsePeer(member.substring(member.indexOf('=') + 1)))
            .toList();
    return start(List.of(all.get(id - 1)), all, groups, directory);
  }

  private static JRaftEndpoint start(
      List<PeerId> peers, List<PeerId> all, int groupCount, Path directory) throws IOException {
    List<RpcServer> servers = new ArrayList<>();
    for (PeerId peer : peers) {
      RpcServer server = RaftRpcServerFactory.createRaftRpcServer(peer.getEndpoint());
      if (!server.init(null)) {
        throw new IOException("SOFAJRaft cannot listen at " + peer);
      }
      servers.add(server);
    }
    List<JRaftGroup> groups = new ArrayList<>();
    for (int group = 0; group < groupCount; group++) {
      groups.add(new JRaftGroup(group, peers, new Configuration(all), servers, directory));
    }
    return new JRaftEndpoint(groups, servers);
  }

  /** Finds free addresses. */
  private static List<PeerId> peers() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    List<ServerSocket> held = new ArrayList<>();
    List<PeerId> peers = new ArrayList<>();
    for (int i = 0; i < REPLICAS; i++) {
      ServerSocket socket = new ServerSocket(0, 1, loopback);
      held.add(socket);
      peers.add(new PeerId(loopback.getHostAddress(), socket.getLocalPort()));
    }
    for (ServerSocket socket : held) {
      socket.close();
    }
    return peers;
  }
}
