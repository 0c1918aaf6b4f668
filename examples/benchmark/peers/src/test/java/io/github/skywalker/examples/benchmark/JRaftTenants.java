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
import io.github.skywalker.examples.benchmark.tenants.TenantSystem;
import io.github.skywalker.examples.benchmark.tenants.TenantWorker;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * SOFAJRaft for {@code benchmark groups}. It has no catalog and no client for proposals. So the
 * client asks each node to open a group, and sends proposals to the leader that it has last heard
 * of, with the RPC of SOFAJRaft.
 */
final class JRaftTenants implements TenantSystem {
  private static final long TIMEOUT_MILLIS = 20_000;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
  private static final String PREFIX = "group-";

  /**
   * The answer for success. Otherwise a node names the index of the leader, or of the next node.
   */
  private static final int DONE = -1;

  /** A proposal, or a creation if it has no value. The serializer cannot read records. */
  private static final class Request implements Serializable {
    private static final long serialVersionUID = 1;
    private final int group;
    private final byte[] value;

    Request(int group, byte[] value) {
      this.group = group;
      this.value = value;
    }
  }

  private static final class Server implements RpcProcessor<Request> {
    private final Map<Integer, JRaftGroup> groups = new ConcurrentHashMap<>();
    private final int index;
    private final List<PeerId> all;
    private final Path directory;
    private final RpcServer rpc;

    Server(int index, List<PeerId> all, Path directory) {
      this.index = index;
      this.all = all;
      this.directory = directory;
      // The factory of SOFAJRaft would listen on all interfaces.
      this.rpc =
          new BoltRpcServer(
              new com.alipay.remoting.rpc.RpcServer(
                  all.get(index).getIp(), all.get(index).getPort(), true));
    }

    void open(int group) {
      try {
        groups.put(
            group, new JRaftGroup(group, all.get(index), new Configuration(all), rpc, directory));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }

    @Override
    public void handleRequest(RpcContext context, Request request) {
      JRaftGroup group = groups.get(request.group);
      int next = (index + 1) % all.size();
      if (request.value == null) {
        open(request.group);
        context.sendResponse(DONE);
      } else if (group == null) {
        context.sendResponse(next);
      } else {
        group.propose(
            request.value,
            fate -> {
              int leader = group.leader() == null ? next : all.indexOf(group.leader());
              context.sendResponse(fate == Target.Fate.DONE ? DONE : leader < 0 ? next : leader);
            });
      }
    }

    @Override
    public String interest() {
      return Request.class.getName();
    }
  }

  private static final class Caller implements Tenants {
    private final RpcClient rpc = RpcFactoryHelper.rpcFactory().createRpcClient();
    private final Map<Integer, Integer> leaders = new ConcurrentHashMap<>();
    private final List<PeerId> all;

    Caller(List<PeerId> all) {
      this.all = all;
      rpc.init(new RpcOptions());
    }

    /** Completes with the answer of a node; with the next node if there is none. */
    private CompletableFuture<Integer> call(int node, Request request) {
      CompletableFuture<Integer> answer = new CompletableFuture<>();
      int next = (node + 1) % all.size();
      try {
        rpc.invokeAsync(
            all.get(node).getEndpoint(),
            request,
            (result, failed) -> answer.complete(result instanceof Integer told ? told : next),
            TIMEOUT_MILLIS);
      } catch (RemotingException notSent) {
        answer.complete(next);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        answer.complete(next);
      }
      return answer;
    }

    @Override
    public CompletableFuture<Boolean> create(int group) {
      CompletableFuture<Boolean> opened = CompletableFuture.completedFuture(true);
      for (int node = 0; node < all.size(); node++) {
        opened =
            opened.thenCombine(
                call(node, new Request(group, null)), (before, answer) -> before && answer == DONE);
      }
      return opened;
    }

    @Override
    public void propose(int group, byte[] value, Consumer<Boolean> done) {
      send(
          new Request(group, value),
          System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS),
          done);
    }

    /** Repeats also a proposal with an unknown fate, which may thus be executed twice. */
    private void send(Request request, long deadline, Consumer<Boolean> done) {
      var _ =
          call(leaders.getOrDefault(request.group, 0), request)
              .thenAccept(
                  answer -> {
                    if (answer == DONE || System.nanoTime() - deadline > 0) {
                      done.accept(answer == DONE);
                    } else {
                      leaders.put(request.group, answer);
                      AFTER_PAUSE.execute(() -> send(request, deadline, done));
                    }
                  });
    }
  }

  public static void main(String[] arguments) throws IOException {
    TenantWorker.serve(new JRaftTenants(), arguments, JRaftWorker.prepareProcess());
  }

  /** The node counts as ready when it knows a leader in each group, even if it still lags. */
  @Override
  public BooleanSupplier startNode(int index, List<String> addresses, Path directory)
      throws IOException {
    Server server = new Server(index, peers(addresses), Files.createDirectories(directory));
    RaftRpcServerFactory.addRaftRequestProcessors(server.rpc);
    server.rpc.registerProcessor(server);
    if (!server.rpc.init(null)) {
      throw new IOException("SOFAJRaft cannot listen at " + addresses.get(index));
    }
    try (Stream<Path> stored = Files.list(directory)) {
      stored.forEach(
          group ->
              server.open(
                  Integer.parseInt(group.getFileName().toString().substring(PREFIX.length()))));
    }
    return () -> server.groups.values().stream().allMatch(group -> group.leader() != null);
  }

  @Override
  public Tenants connect(List<String> addresses) {
    return new Caller(peers(addresses));
  }

  private static List<PeerId> peers(List<String> addresses) {
    return addresses.stream().map(PeerId::parsePeer).toList();
  }
}
