package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** A client of a managed cluster in this process. */
public final class LocalClient extends ClientEndpoint {

  private final Client client;
  private final List<GroupHandle> handles;
  private final List<Proposer> groups;
  private final byte[] question;
  private volatile ReadConsistency consistency = ReadConsistency.LINEARIZABLE;

  public LocalClient(List<String> addresses, Workload work) throws IOException {
    super(work.groups());
    this.client = Client.connect(addresses.toArray(String[]::new));
    this.handles =
        IntStream.range(0, work.groups())
            .<GroupHandle>mapToObj(group -> client.group(ManagedNodes.nameOf(group)))
            .toList();
    this.groups = handles.stream().map(group -> Proposer.of(group, work.tuning().call)).toList();
    this.question = new byte[work.valueBytes()];
  }

  @Override
  public void begin(Load load) {
    consistency = ReadConsistency.valueOf(load.consistency().name());
    super.begin(load);
  }

  @Override
  public void read(int group, Done done) {
    var _ =
        handles
            .get(group)
            .query(question, consistency)
            .whenComplete((answer, failed) -> done.done(failed == null ? Fate.DONE : Fate.NEVER));
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    groups.get(group).propose(value, done);
  }

  @Override
  public void close() {
    client.close();
  }
}
