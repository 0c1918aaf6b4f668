package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the work of three managed nodes for a client that writes once to each of many groups. */
@VirtualTime
final class InstanceCostTest {
  private static final int GROUPS = 60;

  private final Multiset<String> steps = TreeMultiset.create();
  private final Multiset<String> visits = TreeMultiset.create();
  private final Multiset<String> sent = TreeMultiset.create();
  private final List<String> missed = new ArrayList<>();
  private Predicate<Envelope> loses = message -> false;
  private ManagedCluster cluster;
  private VirtualClient client;
  @TempDir Path directory;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.probe = new Counter();
    for (int place = 0; place < 3; place++) {
      HookedWorld world = new HookedWorld();
      world.loses = this::countAndLose;
      cluster.worlds.put(place, world);
    }
    // Without periodic learning, which repeats the state of all groups.
    cluster.nodeOptions =
        node -> node.heartbeatPeriod(Duration.ofMillis(200)).learnPeriod(Duration.ofHours(1));
    cluster.startFirst(3);
    client = VirtualClient.connect(cluster.address(0));
    IntStream.range(0, GROUPS)
        .mapToObj(i -> cluster.catalog(0).createGroup("g" + i, ManagedCluster.TYPE, 3))
        .toList()
        .forEach(CompletableFuture::join);
    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(10));
    cluster.runningNodes().forEach(node -> assertTrue(node.health().isReady()));
    List.of(steps, visits, sent).forEach(Multiset::clear);
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
    assertEquals(List.of(), missed);
  }

  @Test
  void aWriteTakesEightStepsAndConcernsNoController() {
    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(3));
    cluster.runningNodes().forEach(node -> assertTrue(node.health().isReady()));

    assertEquals(
        TreeMultiset.create(
                List.of(
                    "Propose",
                    "Synced",
                    "Accept",
                    "Accept",
                    "Accepted",
                    "Accepted",
                    "Chosen",
                    "Chosen"))
            .entrySet()
            .stream()
            .map(each -> each.getElement() + " x " + GROUPS * each.getCount())
            .toList(),
        steps.entrySet().stream().map(Object::toString).toList());
    assertEquals(Set.of(), visits.elementSet());
    assertEquals(0, sent.count("state"), sent.toString());
    assertEquals(6 * GROUPS, sent.count("advance"), sent.toString());
    assertTrue(sent.count("ANNOUNCEMENTS") + sent.count("CHOSEN") <= 12, sent.toString());
  }

  @Test
  void membersLearnFromHeartbeatsIfAllOtherNewsIsLost() {
    loses = message -> message.hasChosen() || message.hasAnnouncements();
    cluster.worlds.get(2).drops = Envelope::hasAccept;

    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(1));

    for (int id : cluster.node(0).groups().tailSet(Catalog.GROUP + 1)) {
      long chosen = LocalReplica.of(cluster.node(0), id).report().chosenUpTo();
      for (int place = 0; place < 3; place++) {
        var report = LocalReplica.of(cluster.node(place), id).report();
        assertEquals(chosen, report.chosenUpTo());
        assertEquals(List.of(chosen, chosen), List.copyOf(report.peers().values()));
      }
    }
    assertEquals(0, sent.count("state"), sent.toString());
  }

  @Test
  void aReplicaThatCannotLearnShowsItsLag() {
    cluster.worlds.get(2).drops = message -> message.hasAccept() || message.hasLearned();
    loses = message -> message.hasChosen() || message.hasAnnouncements();
    assertEquals(0, cluster.node(2).statistics().groups().learningLag());

    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(1));

    assertEquals(GROUPS * 2 / 3, cluster.node(2).statistics().groups().learningLag());
  }

  @Test
  void groupsRestWhileANodeIsDownAlsoIfTheyHaveReplacedIt() {
    cluster.worlds.get(2).losesTo = node -> true;
    cluster.stop(2);
    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(10));
    steps.clear();

    VirtualBed.pass(Duration.ofSeconds(10));

    assertEquals(Set.of(), steps.elementSet(), steps.toString());
  }

  private void writeToAll() {
    IntStream.range(0, GROUPS)
        .mapToObj(i -> client.group("g" + i).propose(new byte[100]))
        .toList()
        .forEach(result -> assertEquals(Status.OK, result.join().status()));
  }

  private boolean countAndLose(Envelope message) {
    sent.add(message.getMessageCase().name());
    sent.add("advance", message.getHeartbeat().getAdvancedGroupsCount());
    sent.add("state", message.getHeartbeat().getMarksCount());
    return loses.test(message);
  }

  private final class Counter implements StepObserver {
    @Override
    public void stepped(int group, Replica replica, Event event, Ready ready) {
      Object cause = event instanceof Event.Received received ? received.message() : event;
      steps.add(cause.getClass().getSimpleName());
    }

    @Override
    public void visited(String list, int group) {
      if (group != Catalog.GROUP) {
        visits.add(list);
      }
    }

    @Override
    public void missed(String list, int group) {
      missed.add(list + " " + group);
    }
  }
}
