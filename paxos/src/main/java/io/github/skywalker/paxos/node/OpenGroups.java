package io.github.skywalker.paxos.node;

import com.google.common.collect.Collections2;
import com.google.common.collect.ForwardingMap;
import com.google.common.collect.Maps;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The open groups of a node by their ids. It reports each iteration, so that tests find the code
 * whose cost grows with the number of groups. Thread: any.
 */
public final class OpenGroups extends ForwardingMap<Integer, Group> {
  private final Map<Integer, Group> groups;
  private final ChangedGroups changes;

  public OpenGroups(ChangedGroups changes) {
    this(changes, new ConcurrentHashMap<>());
  }

  OpenGroups(ChangedGroups changes, Map<Integer, Group> groups) {
    this.groups = groups;
    this.changes = changes;
  }

  @Override
  protected Map<Integer, Group> delegate() {
    return groups;
  }

  @Override
  public boolean remove(Object id, Object group) {
    return groups.remove(id, group);
  }

  @Override
  public Collection<Group> values() {
    return Collections2.transform(
        groups.values(),
        group -> {
          changes.scanned(group.id());
          return group;
        });
  }

  /** Returns a view for monitoring and balancing. */
  public Map<Integer, ReadOnlyGroup> readOnly() {
    Map<Integer, ReadOnlyGroup> view = Maps.transformValues(groups, Group::readOnly);
    return new ForwardingMap<>() {
      @Override
      protected Map<Integer, ReadOnlyGroup> delegate() {
        return view;
      }

      /* Looks once. The view would look twice, and fail if the group is opened in between. */
      @Override
      public @Nullable ReadOnlyGroup get(@Nullable Object id) {
        Group group = groups.get(id);
        return group == null ? null : group.readOnly();
      }

      @Override
      public Collection<ReadOnlyGroup> values() {
        return Collections2.transform(OpenGroups.this.values(), Group::readOnly);
      }
    };
  }
}
