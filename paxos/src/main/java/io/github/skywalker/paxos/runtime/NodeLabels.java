package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.util.Labels;
import java.util.List;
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

  /** Whether the node is managed. */
  boolean exist() {
    return !catalog.equals(Labels.NONE);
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
      return exist() ? own : null;
    }
    // The catalog may not know yet that this node has taken the address of another one.
    return own.equals(label) ? id + "=" + label : label;
  }

  @Override
  public String in(String text) {
    return exist() ? Labels.super.in(text) : text;
  }

  /** Returns problems with labels. */
  public List<Health.Problem> in(List<Health.Problem> problems) {
    return problems.stream()
        .map(each -> new Health.Problem(each.groups(), in(each.reason()), in(each.subject())))
        .toList();
  }
}
