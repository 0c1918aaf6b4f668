package io.github.skywalker.examples.benchmark.system;

import java.util.List;

/** An endpoint without replicas. */
public abstract class ClientEndpoint extends LoadedEndpoint {

  protected ClientEndpoint(int groups) {
    super(groups);
  }

  @Override
  public void read(int group, Done done) {
    throw new UnsupportedOperationException("The client of this system is measured without reads");
  }

  @Override
  public List<Integer> ledGroups() {
    return List.of();
  }

  @Override
  public void handOverToFirst() {
    throw new IllegalStateException("A client leads no group");
  }

  @Override
  public List<List<Digest>> digests() {
    return List.of();
  }
}
