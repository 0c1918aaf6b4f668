package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.util.Labels;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The labels in a node's copy of the catalog. Thread: any. */
public record CatalogLabels(Supplier<CatalogState> catalog) implements Labels {

  @Override
  public @Nullable String group(int id) {
    return id == CATALOG ? "" : catalog.get().lastNameOf(id);
  }

  /** A lost node has the address of its successor, so it keeps its id beside the address. */
  @Override
  public @Nullable String node(int id) {
    CatalogNode row = catalog.get().node(id);
    if (row == null) {
      return null;
    }
    Member member = Members.read(row.getMember());
    boolean isGone =
        row.getState() == CatalogNode.State.LOST || row.getState() == CatalogNode.State.REMOVED;
    return (isGone ? member : Address.of(member)).toString();
  }
}
