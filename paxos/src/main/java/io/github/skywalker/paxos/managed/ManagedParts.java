package io.github.skywalker.paxos.managed;

import io.github.skywalker.paxos.managed.catalog.CatalogLoading;
import io.github.skywalker.paxos.managed.catalog.CatalogMachine;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.couriers.Couriers;
import io.github.skywalker.paxos.managed.moves.Outages;
import io.github.skywalker.paxos.managed.moves.Planner;
import io.github.skywalker.paxos.managed.moves.PreferenceWatch;
import io.github.skywalker.paxos.managed.moves.TypeVersions;
import io.github.skywalker.paxos.managed.replicas.FormerVotes;
import io.github.skywalker.paxos.managed.replicas.LocalReplicas;
import io.github.skywalker.paxos.managed.replicas.OpenFailures;
import io.github.skywalker.paxos.managed.replicas.ReplicaRemoval;
import io.github.skywalker.paxos.managed.requests.FeedRequests;
import io.github.skywalker.paxos.managed.requests.NodeRouters;

/** The parts of a managed node that its loop, its health and its messages share. */
record ManagedParts(
    CatalogMachine machine,
    ClusterView view,
    FeedRequests feedRequests,
    Couriers couriers,
    NodeRouters routers,
    FormerVotes votes,
    GroupEndings endings,
    Registration registration,
    Arrival arrival,
    SelfDrain drain,
    RequiredGroups required,
    ReplicaRemoval removal,
    CatalogLoading loading,
    Tasks tasks,
    Outages outages,
    TypeVersions typeVersions,
    Planner planner,
    PreferenceWatch preferences,
    OpenFailures openFailures,
    LocalReplicas replicas,
    Joining joining,
    HostedGroups groups,
    JoinedCluster cluster,
    Surveys surveys,
    NewGroups newGroups) {}
