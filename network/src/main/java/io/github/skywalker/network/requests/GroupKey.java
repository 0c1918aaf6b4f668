package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Labels;
import org.jspecify.annotations.Nullable;

/**
 * The group that a request is for. Nodes use its id, and clients its name.
 *
 * @param name empty if the id counts
 */
public record GroupKey(int id, String name) {
  public static GroupKey of(int id) {
    return new GroupKey(id, "");
  }

  public static GroupKey of(String name) {
    return new GroupKey(0, name);
  }

  public static GroupKey of(GroupRequest request) {
    return new GroupKey(request.getGroup(), request.getName());
  }

  public boolean hasId() {
    return name.isEmpty();
  }

  GroupRequest.Builder request(GroupRequest.Kind kind) {
    return GroupRequest.newBuilder().setKind(kind).setGroup(id).setName(name);
  }

  // Each proposal calls these two methods, and the generated ones are several times slower.

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupKey key && key.id == id && key.name.equals(name);
  }

  @Override
  public int hashCode() {
    return 31 * id + name.hashCode();
  }

  @Override
  public String toString() {
    return describe(Labels.NONE);
  }

  /** Returns the group for a sentence. */
  public String describe(Labels labels) {
    return name.isEmpty() ? "group " + labels.ofGroup(id) : "group \"" + name + "\"";
  }
}
