package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.util.Labels;
import org.jspecify.annotations.Nullable;

/**
 * The labels that one node knows: its own address, and the content of its catalog. A static node
 * has none. Thread: any.
 */
public final class NodeLabels implements Labels {

  private final Member self;
  private volatile Labels catalog = Labels.NONE;

  NodeLabels(Member self) {
    this.self = self;
  }

  /** Called once by a managed node. */
  public void use(Labels ofCatalog) {
    catalog = ofCatalog;
  }

  @Override
  public @Nullable String group(int id) {
    return catalog.group(id);
  }

  @Override
  public @Nullable String node(int id) {
    String own = Address.of(self).toString();
    String label = catalog.node(id);
    if (id == self.nodeId()) {
      return catalog.equals(Labels.NONE) ? null : own;
    }
    // The catalog may not know yet that this node has taken the address of another one.
    return own.equals(label) ? id + "=" + label : label;
  }

  /** Returns a problem whose subject has the names of its groups. */
  public static Health.Problem named(Health.Problem problem, Labels labels) {
    String subject = labels.ofGroups(problem.groups());
    return subject == null
        ? problem
        : new Health.Problem(problem.groups(), problem.reason(), subject);
  }
}
