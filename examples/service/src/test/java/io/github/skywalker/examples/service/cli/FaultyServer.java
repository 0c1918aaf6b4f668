package io.github.skywalker.examples.service.cli;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A service that suffers one fault. Its arguments are "server", the fault, and a port. */
@Command(name = "server")
final class FaultyServer implements Callable<Integer> {

  enum Fault {
    NONE,
    /** A thread fills the heap, which stays full, and ends with the error. */
    FULL_HEAP,
    /** Netty catches an error about direct memory, and logs it. */
    DIRECT_MEMORY_IN_NETTY,
    /** The error is the cause of an exception that is logged at a disabled level. */
    ERROR_IN_DISABLED_LOG,
    ERROR_IN_MACHINE,
    NODE_CLOSES
  }

  @Command(name = "faulty", subcommands = FaultyServer.class)
  static final class Commands {}

  private static final List<long[]> retained = new ArrayList<>();

  @Parameters(index = "0")
  private Fault fault = Fault.NONE;

  @Parameters(index = "1")
  private int port;

  @Mixin private ServerLifetime lifetime = new ServerLifetime();

  public static void main(String[] arguments) {
    Program.runAndExit(Program.commandLine(new Commands()), arguments);
  }

  @Override
  public Integer call() throws Exception {
    Member self = new Member(1, "127.0.0.1", port);
    GroupOptions group =
        GroupOptions.builder(0)
            .foundingMembers(List.of(self))
            .machine(execution -> new byte[1 << 30])
            .build();
    Node node =
        PaxosNode.start(
            NodeOptions.builder().self(self).dataDirectory(Path.of("data")).group(group).build());
    node.ready().join();
    new Thread(() -> cause(node)).start();
    return lifetime.run(
        node, 1, new InetSocketAddress(InetAddress.getLoopbackAddress(), port), null, node);
  }

  private void cause(Node node) {
    switch (fault) {
      case NONE -> {}
      case FULL_HEAP -> {
        while (true) {
          retained.add(new long[100]);
        }
      }
      case DIRECT_MEMORY_IN_NETTY ->
          GlobalEventExecutor.INSTANCE.execute(() -> ByteBuffer.allocateDirect(1 << 30));
      case ERROR_IN_DISABLED_LOG -> {
        try {
          retained.add(new long[1 << 30]);
        } catch (OutOfMemoryError error) {
          LoggerFactory.getLogger(FaultyServer.class)
              .trace("Request {} has failed", 1, new IllegalStateException(error));
        }
      }
      case ERROR_IN_MACHINE -> node.propose(0, new byte[1], result -> {});
      case NODE_CLOSES -> node.close();
    }
  }
}
