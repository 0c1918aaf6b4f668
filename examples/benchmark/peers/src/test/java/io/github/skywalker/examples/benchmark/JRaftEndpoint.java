package io.github.skywalker.examples.benchmark;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcServer;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.system.Digest;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import java.util.List;
import java.util.stream.IntStream;

/** One node of SOFAJRaft, with a replica of each group. */
class JRaftEndpoint implements Endpoint, Target {

  private final List<JRaftGroup> groups;
  private final RpcServer server;
  private final PeerId first;
  private Generator generator;

  JRaftEndpoint(List<JRaftGroup> groups, RpcServer server, PeerId first) {
    this.groups = groups;
    this.server = server;
    this.first = first;
  }

  @Override
  public void handOverToFirst() {
    groups.get(0).handOver(first);
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    groups.get(group).propose(value, done);
  }

  @Override
  public void read(int group, Done done) {
    groups.get(group).read(done);
  }

  @Override
  public List<Integer> ledGroups() {
    return IntStream.range(0, groups.size()).filter(i -> groups.get(i).isLeader()).boxed().toList();
  }

  @Override
  public void begin(Load load) {
    generator = new Generator(this, load);
    generator.begin();
  }

  @Override
  public Sample take() {
    return generator.take();
  }

  @Override
  public LoadTotals finish() {
    return generator.finish();
  }

  @Override
  public List<List<Digest>> digests() {
    return List.of(groups.stream().map(JRaftGroup::digest).toList());
  }

  @Override
  public void close() {
    groups.forEach(JRaftGroup::close);
    server.shutdown();
  }
}
