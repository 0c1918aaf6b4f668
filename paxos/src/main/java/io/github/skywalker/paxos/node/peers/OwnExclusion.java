package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.RefusalKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts this node when another one has found that its data directory lacks votes. Rules S3, S5.
 *
 * <p>Thread: any.
 */
public final class OwnExclusion {

  private static final Logger log = LoggerFactory.getLogger(OwnExclusion.class);

  private final NodeResources resources;
  private final NodeOptions options;
  private final ExclusionReasons reasons;
  private final Collection<Group> groups;
  private final AtomicReference<@Nullable String> reason = new AtomicReference<>();
  private final CompletableFuture<Void> excluded = new CompletableFuture<>();

  /** Creates the object before the network opens, with a view of the open groups. */
  public OwnExclusion(NodeResources resources, Collection<Group> groups) throws IOException {
    this.resources = resources;
    this.options = resources.options();
    this.reasons = new ExclusionReasons(options);
    this.groups = groups;
    String stored = resources.storage().directory().exclusion();
    if (stored != null) {
      exclude(stored);
    }
  }

  /** Runs a task in the background as soon as the node is excluded. */
  public void whenExcluded(Runnable task) {
    var _ = excluded.thenRunAsync(task, resources.loops().background());
  }

  /** Called when another node has refused a connection of this one. */
  void refused(RefusalKind kind, int by) {
    exclude(reasons.reason(kind, resources.selfLabel(), path(), resources.labels().ofNode(by)));
  }

  /**
   * Called when an unknown node has taken this one for its earlier directory. A node that has
   * peers, and needs them in all its groups, ignores that: the caller may be left over from an
   * earlier cluster at the same addresses. Every node ignores a known follower. Otherwise the
   * reason is stored, because after a restart this node would again serve until that node calls.
   */
  void replaced(int by) {
    if (resources.storage().directory().hasPeers()
        && groups.stream().noneMatch(group -> group.readOnly().isSoleMember())) {
      return;
    }
    if (options.knownFollowers().test(by)) {
      return;
    }
    String why = reasons.replaced(resources.selfLabel(), path(), resources.labels().ofNode(by));
    if (exclude(why)) {
      options.observer().refusedBy("node " + by, PeerAdmission.OTHER_DIRECTORY);
      resources.loops().background().execute(() -> store(why));
    }
  }

  /**
   * Whether this node only follows, both by its options and by the memberships of its groups. It
   * cannot continue an earlier cluster then, so its calls exclude no other node.
   */
  boolean isKnownFollower() {
    int self = resources.nodeId();
    return options.knownFollowers().test(self)
        && groups.stream().noneMatch(group -> group.readOnly().membership().contains(self));
  }

  private void store(String why) {
    try {
      resources.storage().directory().noteExclusion(why);
    } catch (IOException failed) {
      log.error(
          "The exclusion of node {} cannot be stored. Do not start it again.",
          resources.selfLabel(),
          failed);
    }
  }

  /** Halts all groups; users still get answers. Returns false if the node was excluded before. */
  private boolean exclude(String why) {
    if (!reason.compareAndSet(null, why)) {
      return false;
    }
    log.error(
        "Node {} halts all its groups, because another node has excluded it: {}.",
        resources.selfLabel(),
        why);
    groups.forEach(group -> group.shutdown().leave(why));
    excluded.complete(null);
    return true;
  }

  /** Returns the reason for which this node must not take part any more; null if it may. */
  public @Nullable String reason() {
    return reason.get();
  }

  private Path path() {
    return options.dataDirectory().toAbsolutePath().normalize();
  }
}
