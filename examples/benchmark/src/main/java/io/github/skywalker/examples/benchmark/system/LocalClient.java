package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.load.Workload;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** A client of a managed cluster in this process. */
public final class LocalClient extends ClientEndpoint {

  private final Client client;
  private final List<Proposer> groups;

  public LocalClient(List<String> addresses, Workload work) throws IOException {
    super(work.groups());
    this.client = Client.connect(addresses.toArray(String[]::new));
    this.groups =
        IntStream.range(0, work.groups())
            .mapToObj(ManagedNodes::nameOf)
            .map(name -> Proposer.of(client.group(name), work.tuning().call))
            .toList();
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
