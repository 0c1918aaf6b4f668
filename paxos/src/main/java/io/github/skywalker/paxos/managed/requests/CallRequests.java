package io.github.skywalker.paxos.managed.requests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.NodeInfoCodec;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.reads.DeferredRead;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.managed.messages.MessageReceiver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import io.github.skywalker.proto.MessageAnswer;
import io.github.skywalker.proto.MessageCall;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.HeldBytes;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the requests that need no session, and have one answer. Thread: any. */
final class CallRequests {
  /** The sender of a request, and the group that answers it. */
  record Recipient(Requester sender, CatalogGroup row, Group group) {}

  private final Member self;
  private final ClusterView view;
  private final NearestReplicas nearest;
  private final FeedRequests feeds;
  private final RequestTargets targets;
  private final ResultSender sender;
  private final OpenAttempts attempts;
  private final ClientCreations creations;
  private final SpillStore results;
  private final QueryTurns turns;

  CallRequests(
      ClusterView view,
      NearestReplicas nearest,
      FeedRequests feeds,
      RequestTargets targets,
      ResultSender sender,
      OpenAttempts attempts,
      NewGroups newGroups) {
    NodeResources resources = view.resources();
    this.self = MessageCodec.write(resources.options().self());
    this.view = view;
    this.nearest = nearest;
    this.feeds = feeds;
    this.targets = targets;
    this.sender = sender;
    this.attempts = attempts;
    this.creations = new ClientCreations(view, newGroups);
    this.results = resources.storage().results();
    this.turns = new QueryTurns(results, resources.options().maxResultBytes(), attempts);
  }

  void query(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    query(from, CallRequest.of(request), row, group);
  }

  void query(Requester from, CallRequest request, CatalogGroup row, Group group) {
    ReadConsistency consistency = CallRequest.consistencyOf(request.consistency());
    OptionalInt machine =
        request.kind() == GroupRequest.Kind.QUERY
            ? OptionalInt.empty()
            : OptionalInt.of(request.machine());
    Recipient to = new Recipient(from, row, group);
    QueryAnswers answers = new QueryAnswers(this, attempts, to, request, sender.maxOutputBytes());
    Function<byte[], DeferredRead<byte[]>> asked;
    try {
      asked = group.reads().questions(machine);
    } catch (NodeException absent) {
      request.divide().forEach(single -> answer(to, single, null, absent));
      return;
    }
    attempts.begun(request.attempt(), answers);
    turns.ask(
        from,
        request,
        group,
        consistency,
        index -> asked.apply(request.values().get(index).toByteArray()),
        answers);
  }

  void version(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    int machine = group.versions().machineOf(request.getMachine());
    Callable<byte[]> read = () -> Ints.toByteArray(group.applier().pipeline().versionOf(machine));
    CompletableFuture<?> answer = group.reads().libraryRead(ReadConsistency.LINEARIZABLE, read);
    answerLater(new Recipient(from, row, group), CallRequest.of(request), answer);
  }

  void describe(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    if (group.versions().awaitsFirstRaise()) {
      from.reply(targets.retry(request, row, "the new group is about to store its types"));
      return;
    }
    int machine = group.versions().machineOf(request.getMachine());
    Callable<byte[]> read = () -> group.applier().pipeline().typesOf(machine).getBytes(UTF_8);
    CompletableFuture<?> answer = group.reads().libraryRead(ReadConsistency.LINEARIZABLE, read);
    answerLater(new Recipient(from, row, group), CallRequest.of(request), answer);
  }

  /** Only the master answers, so that the answer is never a node that has lost the mastership. */
  void master(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    if (!group.options().useMaster()) {
      throw new IllegalArgumentException("the group elects no master: see GroupOptions.useMaster");
    }
    if (group.status().isMaster()) {
      byte[] answer = NodeInfoCodec.write(List.of(self), view::attributesOf);
      answerQuery(new Recipient(from, row, group), CallRequest.of(request), answer);
    } else {
      from.reply(targets.retry(request, row, "node " + view.selfLabel() + " is not master"));
    }
  }

  void listNodes(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    if (row.getId() != Catalog.GROUP) {
      throw new IllegalArgumentException(Replies.INVALID_KIND);
    }
    List<Member> running = view.runningNodes().map(CatalogNode::getMember).toList();
    byte[] answer = NodeInfoCodec.write(running, view::attributesOf);
    answerQuery(new Recipient(from, row, group), CallRequest.of(request), answer);
  }

  void callFeed(Requester from, GroupRequest request, CatalogGroup row, Group group)
      throws InvalidProtocolBufferException {
    CompletableFuture<?> answer =
        concernsMessages(request)
            ? callReceiver(from, request, group)
            : feeds.call(from, request, row, group, turns);
    answerLater(new Recipient(from, row, group), CallRequest.of(request), answer);
  }

  /**
   * A {@link MessageCall} has the kind of the calls to feeds, and another number of its only field.
   */
  static boolean concernsMessages(GroupRequest call) {
    int field =
        call.getValue().isEmpty() ? 0 : WireFormat.getTagFieldNumber(call.getValue().byteAt(0));
    return field == MessageCall.DELIVER_FIELD_NUMBER || field == MessageCall.TABLES_FIELD_NUMBER;
  }

  private static CompletableFuture<byte[]> callReceiver(
      Requester from, GroupRequest request, Group group) throws InvalidProtocolBufferException {
    if (from.isClient()) {
      throw new IllegalArgumentException("only groups send messages");
    }
    MessageCall call = MessageCall.parseFrom(request.getValue());
    MessageReceiver receiver = new MessageReceiver(group);
    return (call.hasDeliver()
            ? receiver.deliver(call.getDeliver())
            : call.hasSeals() ? receiver.awaited(call.getSeals()) : receiver.tables())
        .thenApply(MessageAnswer::toByteArray);
  }

  void createGroup(Requester from, GroupRequest request, CatalogGroup row, Group group)
      throws InvalidProtocolBufferException {
    if (row.getId() != Catalog.GROUP) {
      throw new IllegalArgumentException(Replies.INVALID_KIND);
    }
    answerLater(
        new Recipient(from, row, group), CallRequest.of(request), creations.create(request, group));
  }

  /** Sends an array or held bytes, and releases them. */
  private void answerQuery(Recipient to, CallRequest request, Object found) {
    int length = found instanceof HeldBytes held ? held.length() : ((byte[]) found).length;
    // The answers of the library are bounded one by one, but a client can ask for many.
    Object answer = to.sender.isClient() ? requireNonNull(results.holdIfLarge(found)) : found;
    if (length <= sender.maxOutputBytes()) {
      send(to, request, 0, List.of(answer));
    } else {
      to.sender.reply(
          Replies.refusal(
              request.message(),
              Status.TOO_LARGE,
              String.format(
                  "an answer has at most %s bytes (half of NodeOptions.maxFrameBytes); got %s",
                  sender.maxOutputBytes(), length)));
    }
    if (answer instanceof HeldBytes held) {
      held.release();
    }
  }

  /** Sends the answers to consecutive single requests in one reply. */
  void send(Recipient to, CallRequest request, int first, List<Object> answers) {
    int best = nearest.find(request.zone(), to.row, ResultSender.masterOf(to.group));
    sender.send(to.sender, best, request.done(first, answers.size()), answers);
  }

  /** Sends the outcome of a single request: its answer, or else its failure. */
  void answer(
      Recipient to, CallRequest request, @Nullable Object found, @Nullable Throwable thrown) {
    Throwable failure =
        thrown instanceof CompletionException ? requireNonNull(thrown.getCause()) : thrown;
    switch (failure) {
      case null -> answerQuery(to, request, requireNonNull(found));
      case ShardSplitException _ -> to.sender.reply(targets.sealed(request.message(), to.row));
      case NodeException why when why.status() != Status.CONFLICT ->
          to.sender.reply(
              targets.retry(request.message(), to.row, String.valueOf(why.getMessage())));
      default -> {
        String text =
            failure instanceof Error ? failure.toString() : ExceptionText.rawMessage(failure);
        to.sender.reply(Replies.refusal(request.message(), Status.CONFLICT, text));
      }
    }
  }

  private void answerLater(Recipient to, CallRequest request, CompletableFuture<?> result) {
    var _ =
        result.whenComplete((found, thrown) -> {
          answer(to, request, found, thrown);
          attempts.answered(request.attempt(), 1);
        });
    attempts.begun(request.attempt(), 1);
  }
}
