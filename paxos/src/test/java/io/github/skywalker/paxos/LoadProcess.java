package io.github.skywalker.paxos;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A program that runs a node with default limits under steady load. Arguments: {@code id directory
 * groups members…}.
 *
 * <p>The command {@code load BYTES IN-FLIGHT COUNT} proposes values of BYTES bytes to all groups in
 * turn, with at most IN-FLIGHT proposals at a time, until COUNT are executed. A proposal that is
 * refused because of the load does not count, and others follow.
 */
final class LoadProcess {

  /**
   * More instances than a test proposes, so that a node that lags learns from the log. After
   * loading a checkpoint, it could not always tell whether its own proposals were executed.
   */
  private static final int KEPT_INSTANCES = 100_000;

  private LoadProcess() {}

  /** A state machine that only counts the bytes of its entries. */
  private static final class Counter implements StateMachine {
    private final AtomicLong bytes = new AtomicLong();

    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      return bytes.addAndGet(execution.value().remaining());
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              String now = bytes.toString();
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  Files.writeString(to.resolve("bytes"), now);
                }

                @Override
                public void close() {}
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) throws IOException {
              bytes.set(Long.parseLong(Files.readString(from.resolve("bytes"))));
            }
          });
    }
  }

  public static void main(String[] args) throws Exception {
    List<Member> members = new ArrayList<>();
    for (int i = 3; i < args.length; i++) {
      members.add(Member.parse(args[i]));
    }
    Membership founding = Membership.founding(members);
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(founding.find(Integer.parseInt(args[0])).orElseThrow())
            .dataDirectory(Path.of(args[1]))
            .diskReserveBytes(0)
            .groupLoops(TestCluster.GROUP_LOOPS);
    for (int group = 0; group < Integer.parseInt(args[2]); group++) {
      options.group(
          GroupOptions.builder(group)
              .membership(founding)
              .machine(new Counter())
              .checkpointBytes(64 << 20)
              .keptInstances(KEPT_INSTANCES)
              .proposeTimeout(Duration.ofMinutes(2))
              .build());
    }
    try (Node node = PaxosNode.start(options.build());
        BufferedReader commands =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      System.out.println(ChildProcess.READY);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ", -1);
        System.out.println(
            load(
                node,
                Integer.parseInt(words[1]),
                Integer.parseInt(words[2]),
                Integer.parseInt(words[3])));
      }
    }
  }

  /** The load may also delay a write of the log for so long that the node refuses proposals. */
  private static boolean isRefusedForLoad(ProposeResult result) {
    return result.status() == Status.OVERLOADED
        || (result.status() == Status.UNAVAILABLE
            && result.detail().matches(".*the disk of node \\d+ does not answer.*"));
  }

  private static String load(Node node, int bytes, int inFlight, int count)
      throws InterruptedException {
    Semaphore permits = new Semaphore(inFlight);
    AtomicInteger executed = new AtomicInteger();
    AtomicReference<ProposeResult> failure = new AtomicReference<>();
    for (int i = 0; executed.get() < count && failure.get() == null; i++) {
      permits.acquire();
      node.propose(
          i % node.groups().size(),
          new byte[bytes],
          result -> {
            if (result.status() == Status.OK) {
              executed.incrementAndGet();
            } else if (!isRefusedForLoad(result)) {
              failure.set(result);
            }
            permits.release();
          });
    }
    permits.acquire(inFlight);
    return failure.get() == null ? "OK" : failure.get().toString();
  }
}
