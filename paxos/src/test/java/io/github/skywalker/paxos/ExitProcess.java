package io.github.skywalker.paxos;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import java.nio.file.Path;
import java.util.List;

/**
 * A program for {@link ExitTest}. It starts a node and a shutdown hook that closes it, and then
 * calls {@code System.exit} in code that the node calls. Arguments: {@code exit-point directory
 * member}.
 */
final class ExitProcess {

  /** The exit code. */
  static final int CODE = 7;

  /** The code that calls {@code System.exit}. */
  enum ExitPoint {
    CALLBACK,
    FUTURE,
    MACHINE,
    HALT_LISTENER
  }

  private ExitProcess() {}

  private static Object exit() {
    System.exit(CODE);
    throw new IllegalStateException("The process goes on");
  }

  private record ExitingMachine(ExitPoint exitPoint) implements StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      return switch (exitPoint) {
        case MACHINE -> exit();
        case HALT_LISTENER -> throw new IllegalStateException("the machine fails");
        case CALLBACK, FUTURE -> "executed";
      };
    }
  }

  public static void main(String[] args) throws Exception {
    ExitPoint exitPoint = ExitPoint.valueOf(args[0]);
    Member member = Member.parse(args[2]);
    Node node =
        PaxosNode.start(
            NodeOptions.builder()
                .self(member)
                .dataDirectory(Path.of(args[1]))
                .diskReserveBytes(0)
                .groupLoops(TestCluster.GROUP_LOOPS)
                .group(
                    GroupOptions.builder(0)
                        .membership(Membership.founding(List.of(member)))
                        .machine(new ExitingMachine(exitPoint))
                        .onHalt((group, reason) -> exit())
                        .build())
                .build());
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              node.close();
              System.out.println("closed");
            }));
    System.out.println(ChildProcess.READY);
    byte[] value = TestCluster.bytes("value");
    if (exitPoint == ExitPoint.CALLBACK) {
      node.propose(0, value, result -> exit());
    } else {
      var _ = node.propose(0, value).thenAccept(result -> exit());
    }
    Thread.sleep(Long.MAX_VALUE);
  }
}
