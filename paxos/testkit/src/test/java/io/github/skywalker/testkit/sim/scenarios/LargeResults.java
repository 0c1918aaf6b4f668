package io.github.skywalker.testkit.sim.scenarios;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.simulation.SimulatedNode;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A step of {@link SendersRun}: small requests with large results, from a client, a member and a
 * node without a replica. The machines count the bytes that they produce, and compare them with
 * those that their nodes hold. Rules Q12, Q13.
 */
final class LargeResults {
  static final String TYPE = "amplifier";

  private static final String INVARIANT = "results and messages within their bounds";
  private static final String GROUP = "amplified";

  /** The limit of the heap for results, and that for messages. */
  private static final int MAX_HEAP_BYTES = 64 << 10;

  /** The size of each event, message, output and answer. */
  private static final int BYTES = 30_000;

  /** The events of a value that may be in no block yet. */
  private static final int LOOSE_EVENT_BYTES = 256 << 10;

  private static final int EFFECTS_OF_A_COMMAND = 24;
  private static final int BURST = 12;

  /** The first byte of a request. The second one fills its results. */
  private static final byte OUTPUT = 0;

  private static final byte EMIT = 1;
  private static final byte SEND = 2;

  private final Script script;
  private final Judge judge;
  private final List<Host> hosts;

  /** Whether the answers of a node belong to one sender, and nothing else is held. */
  private boolean hasOneReader;

  /** Creates the step for three hosts, whose nodes must get {@link #limit} and {@link #machine}. */
  LargeResults(Script script, List<Host> hosts) {
    this.script = script;
    this.judge = script.fabric.judge();
    this.hosts = hosts;
  }

  void limit(Host host, NodeOptions.Builder node) {
    if (hosts.contains(host)) {
      var _ = node.maxResultBytes(MAX_HEAP_BYTES).maxBacklogBytes(MAX_HEAP_BYTES);
    }
  }

  QueryMachine machine(Host host) {
    return new Machine(host);
  }

  private static byte[] content(int filler) {
    byte[] content = new byte[BYTES];
    Arrays.fill(content, (byte) filler);
    return content;
  }

  private final class Machine implements QueryMachine {
    private final Host host;
    private long instance;

    /** The bytes that the present value has produced. */
    private long results;

    private long messages;

    /** The bytes of the messages that the group has sent to itself, and that have no reply. */
    private long backlog;

    Machine(Host host) {
      this.host = host;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public byte[] execute(Execution execution) {
      if (execution.instance() != instance) {
        instance = execution.instance();
        results = 0;
        messages = 0;
      }
      checkHeld(0);
      if (execution.reply().isPresent()) {
        backlog -= BYTES;
        return new byte[0];
      }
      if (execution.sender().isPresent()) {
        check("messages", host.process().held().messages(), backlog + messages);
        messages += Effects.MAX_OUTPUT_BYTES;
        return new byte[Effects.MAX_OUTPUT_BYTES];
      }
      byte[] command = execution.copyValue();
      if (command[0] == OUTPUT) {
        results += BYTES;
        return content(command[1]);
      }
      for (int i = 0; i < EFFECTS_OF_A_COMMAND; i++) {
        if (command[0] == EMIT) {
          execution.effects().emit(command, content(i));
        } else if (execution.effects().send(GROUP, content(i))) {
          messages += BYTES;
          backlog += BYTES;
        }
      }
      checkHeld(command[0] == EMIT ? EFFECTS_OF_A_COMMAND * BYTES - LOOSE_EVENT_BYTES : 0);
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      long held = bytesOf(host.process().held().results());
      if (hasOneReader && held > MAX_HEAP_BYTES / 4) {
        judge.fail(INVARIANT, "host %d asks a query beside %d bytes of answers", host.id(), held);
      }
      return content(question[1]);
    }

    private void checkHeld(long events) {
      SimulatedNode.Held held = host.process().held();
      check("results", held.results(), results + events);
      check("messages", held.messages(), messages);
    }

    private void check(String what, SpillStore held, long produced) {
      if (held.heapBytes() > MAX_HEAP_BYTES || bytesOf(held) < produced) {
        judge.fail(
            INVARIANT,
            "instance %d has produced %d bytes of %s; host %d counts %s, with a limit of %d",
            instance,
            produced,
            what,
            host.id(),
            held.heapBytes() + " bytes on the heap and " + held.fileBytes() + " in files",
            MAX_HEAP_BYTES);
      }
      if (held.fileBytes() > 0) {
        script.fabric.figures().count(what + " on the disk");
      }
    }
  }

  void play() {
    Host any = hosts.get(0);
    Optional<Integer> created =
        script.call(GROUP, () -> Script.node(any).control().catalog().createGroup(GROUP, TYPE, 2));
    if (created.isEmpty()) {
      return;
    }
    int group = created.get();
    script.await("the replicas", () -> hosts.stream().filter(this::isMember).count() == 2);
    ClientProcess client = new ClientProcess(script, any, RequestRouter.Limits.NONE);
    send(
        "a client",
        command -> client.propose(GROUP, command),
        question ->
            client
                .destinations()
                .router()
                .query(
                    GroupKey.of(GROUP),
                    OptionalInt.empty(),
                    question,
                    ReadConsistency.LINEARIZABLE,
                    ClientProcess.TIMEOUT));
    for (Host host : hosts) {
      send(
          "host " + host.id(),
          command -> Script.node(host).propose(group, command),
          question -> Script.node(host).query(group, question, ReadConsistency.LINEARIZABLE));
    }
    hosts.stream().filter(this::isMember).findAny().ifPresent(this::repeatQuery);
    for (byte kind : new byte[] {EMIT, SEND}) {
      byte[] command = {kind, 0};
      expect(
          "effects", client.propose(GROUP, command).thenApply(LargeResults::output), new byte[0]);
      awaitNothingHeld();
    }
    hosts.stream().filter(this::isMember).findAny().ifPresent(host -> replay(host, group));
  }

  private boolean isMember(Host host) {
    return ManagedHosts.layout(host).groups().stream()
        .filter(group -> group.name().equals(GROUP))
        .flatMap(group -> group.replicas().stream())
        .anyMatch(replica -> replica.nodeId() == host.nodeId());
  }

  private static byte[] output(ProposeResult result) {
    return result.output() instanceof byte[] bytes ? bytes : new byte[] {-1};
  }

  /** Sends a burst of commands with outputs, and then one of queries. */
  private void send(
      String sender,
      Function<byte[], CompletableFuture<ProposeResult>> propose,
      Function<byte[], CompletableFuture<byte[]>> query) {
    burst(
        "the outputs for " + sender,
        command -> propose.apply(command).thenApply(LargeResults::output));
    hasOneReader = true;
    burst("the answers for " + sender, query);
    hasOneReader = false;
  }

  private void burst(String what, Function<byte[], CompletableFuture<byte[]>> call) {
    List<CompletableFuture<byte[]>> results = new ArrayList<>();
    for (byte filler = 0; filler < BURST && !script.hasFailed(); filler++) {
      results.add(call.apply(new byte[] {OUTPUT, filler}));
    }
    for (int filler = 0; filler < results.size(); filler++) {
      expect(what, results.get(filler), content(filler));
    }
    awaitNothingHeld();
  }

  private void expect(String what, CompletableFuture<byte[]> result, byte[] expected) {
    script.await(what, result::isDone);
    if (result.isDone()
        && (result.isCompletedExceptionally() || !Arrays.equals(expected, result.join()))) {
      judge.fail("large results reach their senders", "%s: %s", what, result);
    }
  }

  /** A client that reads nothing repeats a query. */
  private void repeatQuery(Host member) {
    List<OutgoingReply> untaken = new ArrayList<>();
    List<GroupReply> others = new ArrayList<>();
    Requester client =
        new Requester() {
          @Override
          public boolean isClient() {
            return true;
          }

          @Override
          public void reply(GroupReply reply) {
            others.add(reply);
          }

          @Override
          public void replyWhenRoom(OutgoingReply reply) {
            untaken.add(reply);
          }
        };
    GroupRequest query =
        GroupRequest.newBuilder()
            .setKind(GroupRequest.Kind.QUERY)
            .setName(GROUP)
            .setSession(1)
            .setValue(ByteString.copyFrom(new byte[] {OUTPUT, 0}))
            .setConsistency(ReadConsistency.LOCAL.name())
            .build();
    SimNetwork node = member.process().network();
    node.run(() -> node.visitors().received(client, Collections.nCopies(3, query)));
    script.await("the first answer", () -> !untaken.isEmpty());
    script.pass(script.swarm.leaseNanos);
    if (!script.hasFailed()) {
      node.run(untaken.get(0)::end);
    }
    script.await("the other replies", () -> untaken.size() > 1 || others.size() == 2);
    if (untaken.size() > 1) {
      judge.fail(INVARIANT, "a repetition has run although its answer was waiting");
    }
  }

  private void awaitNothingHeld() {
    script.await(
        "nodes that have released all results and messages",
        () ->
            hosts.stream()
                .map(host -> host.process().held())
                .allMatch(held -> bytesOf(held.results()) + bytesOf(held.messages()) == 0));
  }

  /** The machine has no checkpoints, so it makes all its checks again. */
  private void replay(Host host, int group) {
    host.kill();
    host.start();
    script.awaitReady(List.of(host));
    script
        .call("the feed after a replay", () -> Script.node(host).feeds().group(group).status())
        .filter(feed -> feed.newest().number() != EFFECTS_OF_A_COMMAND)
        .ifPresent(feed -> judge.fail("a replay has the same events", "%s", feed));
    awaitNothingHeld();
  }

  private static long bytesOf(SpillStore store) {
    return store.heapBytes() + store.fileBytes();
  }
}
