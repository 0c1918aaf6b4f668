package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static io.github.skywalker.paxos.mistakes.Notes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.TestBed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Mistakes of the code that proposes commands. */
@NullMarked
final class CallerMistakes {
  private static final GroupType CORRECT = group -> group.machine(Notes::new);
  private static final String REUSED = "a different command was executed with this request id";

  private CallerMistakes() {}

  private static ProposeOptions withNewId() {
    return ProposeOptions.DEFAULT.withRequestId(TestBed.current().requestId());
  }

  private static String detailOf(Status expected, CompletableFuture<ProposeResult> call) {
    ProposeResult result = call.join();
    assertEquals(expected, result.status(), result.detail());
    return result.detail();
  }

  private static void proposeFromOneArray(
      Service service, char prefix, Function<byte[], CompletableFuture<ProposeResult>> propose) {
    byte[] command = {(byte) prefix, '0'};
    List<CompletableFuture<ProposeResult>> calls = new ArrayList<>();
    for (; command[1] < '5'; command[1]++) {
      calls.add(propose.apply(command));
    }
    for (int i = 0; i < calls.size(); i++) {
      assertEquals(Status.OK, service.note("" + prefix + i, calls.get(i).join()).status());
    }
  }

  static List<Mistake> all() {
    return List.of(
        Mistake.refused(
            "a client uses a request id for two commands",
            REUSED,
            service -> {
              ProposeOptions how = withNewId();
              service.start(CORRECT).write(1);
              var first = service.group().propose(bytes("a"), how);
              var other = service.group().propose(bytes("b"), how);
              var later = service.group().propose(bytes("c"));
              var repeated = service.group().propose(bytes("a"), how);
              assertEquals("2", text(service.note("a", first.join()).outputBytes()));
              assertEquals("3", text(service.note("c", later.join()).outputBytes()));
              assertEquals("2", text(repeated.join().outputBytes()));
              return detailOf(Status.CONFLICT, other);
            }),
        Mistake.refused(
            "a node uses a request id again after a checkpoint and a restart",
            REUSED,
            service -> {
              ProposeOptions how = withNewId();
              service.note("a", service.start(CORRECT).group().propose(bytes("a"), how).join());
              for (int place = 0; place < Service.NODES; place++) {
                assertEquals(List.of("a"), service.commandsAt(place));
                service.node(place).control().local().checkpoint(service.id()).join();
              }
              service.restartAll(place -> CORRECT);
              service.awaitReady();
              var repeated = service.node(1).propose(service.id(), bytes("a"), how);
              assertEquals("1", text(repeated.join().outputBytes()));
              return detailOf(
                  Status.CONFLICT, service.node(1).propose(service.id(), bytes("b"), how));
            }),
        Mistake.refused(
            "a request id has the time in microseconds",
            "lies in the future",
            service -> {
              RequestId id = new RequestId(1000 * TestBed.current().clock().wallMillis(), 1);
              ProposeOptions how = ProposeOptions.DEFAULT.withRequestId(id);
              service.start(CORRECT).write(1);
              return detailOf(Status.CANCELLED, service.group().propose(bytes("a"), how));
            }),
        Mistake.refused(
            "a command names a machine that the group lacks",
            "has the machines [1001]",
            service -> {
              ProposeOptions how = ProposeOptions.DEFAULT.withMachine(1002);
              service.start(CORRECT);
              return detailOf(Status.CONFLICT, service.group().propose(bytes("a"), how));
            }),
        Mistake.refused(
            "a command is too large",
            "at most",
            service ->
                detailOf(
                    Status.TOO_LARGE, service.start(CORRECT).group().propose(new byte[20 << 20]))),
        Mistake.refused(
            "a callback waits for another proposal",
            "callback",
            service -> {
              CompletableFuture<String> refusal = TestBed.future();
              var group = TestBed.current().inside(service.start(CORRECT).node(0)).group("notes");
              group.propose(
                  bytes("a"),
                  ProposeOptions.DEFAULT,
                  result -> {
                    service.note("a", result);
                    var query = group.query(new byte[0]);
                    refusal.complete("" + assertThrows(IllegalStateException.class, query::join));
                  });
              return refusal.join();
            }),
        Mistake.harmless(
            "a callback throws",
            service ->
                service
                    .start(CORRECT)
                    .group()
                    .propose(
                        bytes("a"),
                        ProposeOptions.DEFAULT,
                        result -> {
                          service.note("a", result);
                          throw new IllegalStateException("a defect of the caller");
                        })),
        Mistake.harmless(
            "callers write each command into one array",
            service -> {
              GroupHandle group = service.start(CORRECT).group();
              Shards shards = service.node(0).shards("shards");
              shards.create(Service.TYPE, 1, Service.NODES).join();
              proposeFromOneArray(service, 'a', group::propose);
              proposeFromOneArray(
                  service, 'b', value -> service.node(1).propose(service.id(), value));
              proposeFromOneArray(service, 'c', value -> group.call(value, ProposeOptions.DEFAULT));
              try (VirtualClient fresh = VirtualClient.connect(service.cluster.address(0))) {
                GroupHandle ofKey = fresh.shards("shards").of("key");
                byte[] command = bytes("first");
                var held = ofKey.propose(command);
                Arrays.fill(command, (byte) 'x');
                assertEquals(Status.OK, held.join().status());
                assertEquals("first", text(ofKey.query(new byte[0]).join()));
              }
            }),
        Mistake.harmless(
            "a caller overwrites its output",
            service -> {
              ProposeOptions how = withNewId();
              service.start(CORRECT);
              for (int place = 0; place < Service.NODES; place++) {
                var result = service.node(place).propose(service.id(), bytes("a"), how).join();
                assertEquals("1", text(result.outputBytes()));
                Arrays.fill(result.outputBytes(), (byte) 'x');
              }
              var last = service.note("a", service.group().propose(bytes("a"), how).join());
              assertEquals("1", text(last.outputBytes()));
            }));
  }
}
