package io.github.skywalker.api;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that the limits, the identity and the groups in the options of a node fit together. */
final class NodeOptionsCheck {
  /** A frame must hold 1 MiB of log entries, or a heartbeat with the state of 10,000 groups. */
  private static final int LEAST_FRAME_BYTES = 2 << 20;

  /** The size of the largest command of the catalog. */
  private static final int LEAST_MANAGED_PENDING_BYTES = 128 << 10;

  private final NodeOptions options;

  NodeOptionsCheck(NodeOptions options) {
    this.options = options;
  }

  /**
   * Throws an {@link IllegalArgumentException} if two options contradict each other.
   *
   * @param self null if the node gets its id when it starts
   */
  void check(@Nullable Member self) {
    ManagedOptions managed = options.managed().orElse(null);
    if (managed != null) {
      checkManaged(managed, self);
    }
    if (options.witness()) {
      checkWitness(managed);
    }
    Checks.that(
        options.catchUpPieceBytes() <= options.maxFrameBytes() / 2,
        "NodeOptions.catchUpPieceBytes must be at most half of maxFrameBytes, "
            + options.maxFrameBytes()
            + "; got "
            + options.catchUpPieceBytes());
    Checks.that(
        options.maxLogBytes() >= 8L * options.segmentBytes(),
        "NodeOptions.maxLogBytes must be at least 8 times segmentBytes, "
            + options.segmentBytes()
            + "; got "
            + options.maxLogBytes());
    Set<Integer> ids = new HashSet<>();
    for (GroupOptions group : options.groups()) {
      Checks.that(ids.add(group.id()), "NodeOptions.group: two groups have the id " + group.id());
      Checks.that(
          managed == null || group.id() < Catalog.GROUP,
          "NodeOptions.group: the static groups of a managed node have ids below "
              + Catalog.GROUP
              + "; got "
              + group.id());
      if (self != null) { // Otherwise, the group is checked when the node has its id.
        checkGroup(self, group);
      }
    }
  }

  private void checkWitness(@Nullable ManagedOptions managed) {
    Checks.that(
        options.groups().isEmpty() && (managed == null || managed.groupTypes().isEmpty()),
        "A witness has no state machines; remove NodeOptions.group and ManagedOptions.groupType");
    Checks.that(
        managed != null || !options.seeds().isEmpty(),
        "A witness needs NodeOptions.seeds or NodeOptions.managed, to find its groups");
    Checks.that(
        options.storage() == NodeOptions.Storage.JOURNAL,
        "A witness needs NodeOptions.Storage.JOURNAL, because it deletes its log by checkpoints");
  }

  private void checkManaged(ManagedOptions managed, @Nullable Member self) {
    Checks.that(
        options.maxFrameBytes() >= LEAST_FRAME_BYTES
            && options.maxPendingBytes() >= LEAST_MANAGED_PENDING_BYTES,
        String.format(
            "A managed node needs a NodeOptions.maxFrameBytes of at least %s, and a maxPendingBytes"
                + " of at least %s; got %s and %s",
            LEAST_FRAME_BYTES,
            LEAST_MANAGED_PENDING_BYTES,
            options.maxFrameBytes(),
            options.maxPendingBytes()));
    Address address = managed.address().orElse(null);
    Checks.that(
        self != null || address != null || managed.ephemeral(),
        "ManagedOptions.address is required");
    Checks.that(
        self == null || address == null || address.equals(Address.of(self)),
        "NodeOptions.self is "
            + self
            + ", but ManagedOptions.address is "
            + address
            + "; set only one of them");
  }

  /** See {@link NodeOptions#checkFits}. */
  void checkGroup(Member node, GroupOptions group) {
    Checks.that(
        group.membership().isPresent() || !options.seeds().isEmpty() || !group.followed().isEmpty(),
        () ->
            "NodeOptions.group: group "
                + group.id()
                + " has no members. Set GroupOptions.membership on a founding member; otherwise set"
                + " GroupOptions.follow or NodeOptions.seeds, to learn the members from other"
                + " nodes");
    Checks.that(
        group.followed().isEmpty()
            || group.membership().stream().noneMatch(all -> all.contains(node.nodeId())),
        () ->
            "GroupOptions.follow: node "
                + node.nodeId()
                + " cannot follow group "
                + group.id()
                + ", because it is a founding member");
    group
        .membership()
        .flatMap(founding -> founding.find(node.nodeId()))
        .ifPresent(listed ->
            Checks.that(
                listed.equals(node),
                () ->
                    String.format(
                        "NodeOptions.self is %s, but the founding membership of group %s lists"
                            + " %s; they must be equal",
                        node, group.id(), listed)));
    Checks.that(
        options.maxFrameBytes() >= LEAST_FRAME_BYTES,
        () ->
            "NodeOptions.maxFrameBytes must be at least "
                + LEAST_FRAME_BYTES
                + " for a node with groups; got "
                + options.maxFrameBytes());
    Checks.that(
        group.maxProposalBytes() <= options.maxPendingBytes(),
        () ->
            "NodeOptions.maxPendingBytes must be at least GroupOptions.maxProposalBytes, "
                + group.maxProposalBytes()
                + " in group "
                + group.id()
                + "; got "
                + options.maxPendingBytes());
    long largest = (long) Math.max(group.maxValueBytes(), group.maxProposalBytes()) + 4096;
    Checks.that(
        largest <= options.maxFrameBytes() && largest <= options.segmentBytes() / 2,
        () ->
            String.format(
                "The larger of GroupOptions.maxProposalBytes and maxValueBytes, plus 4 KiB, must be"
                    + " at most NodeOptions.maxFrameBytes, %s, and at most half of"
                    + " NodeOptions.segmentBytes, %s; it is %s for group %s",
                options.maxFrameBytes(), options.segmentBytes(), largest, group.id()));
  }
}
