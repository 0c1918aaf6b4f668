package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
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

  private final int self;
  private final Labels labels;
  private final Path path;
  private final ExclusionReasons reasons;
  private final NodeDirectory directory;
  private final Collection<Group> groups;
  private final Executor background;
  private final NodeObserver observer;
  private final IntPredicate knownFollowers;
  private final AtomicReference<@Nullable String> reason = new AtomicReference<>();
  private final CompletableFuture<Void> excluded = new CompletableFuture<>();

  /**
   * Creates the object before the network opens.
   *
   * @param groups a view of the groups that are open on the node
   * @param background the loop that writes to the data directory
   */
  public OwnExclusion(
      NodeOptions options,
      NodeDirectory directory,
      Collection<Group> groups,
      Executor background,
      Labels labels)
      throws IOException {
    this.self = options.self().nodeId();
    this.labels = labels;
    this.path = options.dataDirectory().toAbsolutePath().normalize();
    this.reasons = new ExclusionReasons(options);
    this.directory = directory;
    this.groups = groups;
    this.background = background;
    this.observer = options.observer();
    this.knownFollowers = options.knownFollowers();
    String stored = directory.exclusion();
    if (stored != null) {
      exclude(stored);
    }
  }

  /** Runs a task in the background as soon as the node is excluded. */
  public void whenExcluded(Runnable task) {
    var _ = excluded.thenRunAsync(task, background);
  }

  /** Called when another node has refused a connection of this one. */
  void refused(RefusalKind kind, int by) {
    exclude(reasons.reason(kind, labels.ofNode(self), path, labels.ofNode(by)));
  }

  /**
   * Called when an unknown node has taken this one for its earlier directory. A node that has
   * peers, and needs them in all its groups, ignores that: the caller may be left over from an
   * earlier cluster at the same addresses. Every node ignores a known follower. Otherwise the
   * reason is stored, because after a restart this node would again serve until that node calls.
   */
  void replaced(int by) {
    if (directory.hasPeers()
        && groups.stream().noneMatch(group -> group.readOnly().isSoleMember())) {
      return;
    }
    if (knownFollowers.test(by)) {
      return;
    }
    String why = reasons.replaced(labels.ofNode(self), path, labels.ofNode(by));
    if (exclude(why)) {
      observer.refusedBy("node " + by, PeerAdmission.OTHER_DIRECTORY);
      background.execute(() -> store(why));
    }
  }

  /**
   * Whether this node only follows, both by its options and by the memberships of its groups. It
   * cannot continue an earlier cluster then, so its calls exclude no other node.
   */
  boolean isKnownFollower() {
    return knownFollowers.test(self)
        && groups.stream().noneMatch(group -> group.readOnly().membership().contains(self));
  }

  private void store(String why) {
    try {
      directory.noteExclusion(why);
    } catch (IOException failed) {
      log.error(
          "The exclusion of node {} cannot be stored. Do not start it again.",
          labels.ofNode(self),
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
        labels.ofNode(self),
        why);
    groups.forEach(group -> group.shutdown().leave(why));
    excluded.complete(null);
    return true;
  }

  /** Returns the reason for which this node must not take part any more; null if it may. */
  public @Nullable String reason() {
    return reason.get();
  }
}
