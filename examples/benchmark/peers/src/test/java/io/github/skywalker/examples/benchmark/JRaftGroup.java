package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.system.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One replica of a SOFAJRaft group. */
final class JRaftGroup {

  /** Counts and hashes the executed values, like {@code CountingMachine}. */
  private static final class Counting extends StateMachineAdapter {
    private volatile Digest digest = Digest.NOTHING;

    @Override
    public void onApply(Iterator values) {
      long executed = digest.executed();
      long hash = digest.hash();
      List<Closure> waiting = new ArrayList<>();
      while (values.hasNext()) {
        executed++;
        hash = Digest.mix(hash, values.getData());
        if (values.done() != null) {
          waiting.add(values.done());
        }
        values.next();
      }
      digest = new Digest(executed, hash);
      waiting.forEach(closure -> closure.run(Status.OK()));
    }
  }

  private final Counting machine = new Counting();
  private final RaftGroupService service;
  private final Node node;

  JRaftGroup(int group, PeerId self, Configuration members, RpcServer server, Path directory)
      throws IOException {
    Path own = Files.createDirectories(directory.resolve("group-" + group));
    NodeOptions options = new NodeOptions();
    options.setFsm(machine);
    options.setInitialConf(members);
    options.setLogUri(own.resolve("log").toString());
    options.setRaftMetaUri(own.resolve("meta").toString());
    shareTimers(options);
    service = new RaftGroupService("group-" + group, self, options, server, true);
    node = service.start(false);
  }

  /**
   * Shares the timers of all replicas. Otherwise each replica has four threads that wake up a
   * thousand times per second.
   */
  private static void shareTimers(NodeOptions options) {
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);
  }

  boolean isLeader() {
    return node.isLeader();
  }

  /** Returns the leader; null if this replica knows none. */
  PeerId leader() {
    return node.getLeaderId();
  }

  void handOver(PeerId successor) {
    node.transferLeadershipTo(successor);
  }

  void propose(byte[] value, Target.Done done) {
    if (node.isLeader()) {
      node.apply(new Task(ByteBuffer.wrap(value), status -> done.done(fate(status))));
    } else {
      done.done(Target.Fate.NEVER);
    }
  }

  /** Makes a linearizable read at the leader, which a majority confirms. */
  void read(Target.Done done) {
    if (!node.isLeader()) {
      done.done(Target.Fate.NEVER);
      return;
    }
    readAtAnyMember(done);
  }

  /** Makes a linearizable read. A follower asks the leader for the index. */
  void readAtAnyMember(Target.Done done) {
    node.readIndex(
        new byte[0],
        new ReadIndexClosure() {
          @Override
          public void run(Status status, long index, byte[] context) {
            done.done(status.isOk() ? Target.Fate.DONE : Target.Fate.NEVER);
          }
        });
  }

  private static Target.Fate fate(Status status) {
    if (status.isOk()) {
      return Target.Fate.DONE;
    }
    return status.getRaftError() == RaftError.EBUSY ? Target.Fate.NEVER : Target.Fate.UNKNOWN;
  }

  Digest digest() {
    return machine.digest;
  }

  void close() {
    service.shutdown();
    try {
      service.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
