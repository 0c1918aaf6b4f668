package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.sites.Site;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;

/**
 * The program of one site with a node of SOFAJRaft, for {@code benchmark sites}. SOFAJRaft accepts
 * proposals only at the leader. So a follower sends them there with the RPC of SOFAJRaft, as an
 * application has to.
 */
final class JRaftSite extends JRaftEndpoint {

  private static final long FORWARD_TIMEOUT_MILLIS = 10_000;

  /** A proposal on its way to the leader. The serializer of SOFAJRaft cannot read records. */
  private static final class Forwarded implements Serializable {
    private static final long serialVersionUID = 1;

    private final byte[] value;

    Forwarded(byte[] value) {
      this.value = value;
    }
  }

  /** Proposes forwarded values, and answers with the name of their fate. */
  private record Receiver(JRaftGroup replica) implements RpcProcessor<Forwarded> {
    @Override
    public void handleRequest(RpcContext context, Forwarded request) {
      replica.propose(request.value, fate -> context.sendResponse(fate.name()));
    }

    @Override
    public String interest() {
      return Forwarded.class.getName();
    }
  }

  private final JRaftGroup replica;
  private final RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();

  private JRaftSite(JRaftGroup replica, RpcServer server, PeerId first) {
    super(List.of(replica), server, first);
    this.replica = replica;
    client.init(new RpcOptions());
  }

  public static void main(String[] arguments) throws IOException {
    PrintStream answers = JRaftWorker.prepareProcess();
    NodeProcess.serve(JRaftSite::startNode, System.in, answers);
    System.exit(0); // Some threads of SOFAJRaft would keep the process alive.
  }

  private static Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    List<Site> sites = Site.parse(addresses);
    List<PeerId> all = sites.stream().map(site -> new PeerId(Site.HOST, site.relayPort())).toList();
    int port = sites.get(id - 1).nodePort();
    // The factory of SOFAJRaft would listen on all interfaces.
    RpcServer server =
        new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(Site.HOST, port, true));
    RaftRpcServerFactory.addRaftRequestProcessors(server);
    JRaftGroup replica =
        new JRaftGroup(0, all.get(id - 1), new Configuration(all), server, directory);
    server.registerProcessor(new Receiver(replica));
    if (!server.init(null)) {
      throw new IOException("SOFAJRaft cannot listen at port " + port);
    }
    return new JRaftSite(replica, server, all.get(0));
  }

  @Override
  public void propose(int group, byte[] value, Target.Done done) {
    PeerId leader = replica.leader();
    if (replica.isLeader() || leader == null) {
      replica.propose(value, done);
      return;
    }
    try {
      client.invokeAsync(
          leader.getEndpoint(),
          new Forwarded(value),
          (fate, failed) -> done.done(failed == null ? Fate.valueOf((String) fate) : Fate.UNKNOWN),
          FORWARD_TIMEOUT_MILLIS);
    } catch (RemotingException notSent) {
      done.done(Fate.NEVER);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      done.done(Fate.UNKNOWN);
    }
  }

  @Override
  public void read(int group, Target.Done done) {
    replica.readAtAnyMember(done);
  }

  @Override
  public void close() {
    client.shutdown();
    super.close();
  }
}
