package io.github.skywalker.paxos.group.life;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.MachineCalls;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.protocol.life.Situation;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import org.jspecify.annotations.Nullable;

/** Describes a replica for its {@link Life}. Thread: any. */
public final class LifeInputs {
  private LifeInputs() {}

  public static Setup setup(GroupContext context, NodeServices services, boolean hasDisk) {
    GroupOptions options = context.options();
    boolean isManaged = services.resources().options().managed().isPresent();
    return new Setup(
        options.id(),
        context.node(),
        services.resources().storage().boot(),
        !isManaged || options.id() < Catalog.GROUP
            ? Setup.Origin.PROGRAM
            : options.id() == Catalog.GROUP ? Setup.Origin.LIBRARY : Setup.Origin.TYPE,
        hasDisk,
        options.machines().stream().allMatch(machine -> machine.checkpoint().isPresent()),
        options.machines().stream().allMatch(MachineCalls::canDiscard),
        options.retryPeriod().toNanos(),
        context.labels());
  }

  public static Situation situation(ReplicaParts parts, @Nullable GroupCheckpoints kept) {
    GroupContext context = parts.context();
    NodeServices services = parts.services();
    Applier applier = parts.applier();
    GroupCheckpointing checkpointing = parts.checkpointing();
    GroupView view = parts.view();
    long newest = kept == null ? 0 : kept.newest();
    MemberRoles roles = parts.roles();
    long witnesses =
        roles.witnesses().stream()
            .filter(node -> node != context.node() && services.peers().facts().isUp(node))
            .count();
    return new Situation(
        context.clock().nanos(),
        roles.full(),
        roles.isFull(context.node()) ? view.membership().majority() - (int) witnesses : 0,
        view.chosenUpTo(),
        Longs.max(applier.appliedUpTo(), applier.heldUpTo(), newest, parts.cleanedUpTo()),
        parts.logBeginsAfter(),
        newest,
        kept == null ? 0 : kept.newestChecksum(),
        view.leads(),
        checkpointing != null && checkpointing.isArriving(),
        applier.heldUpTo(),
        services.facts().predecessorOf(context.node(), parts.id()));
  }
}
