package io.github.skywalker.paxos.runtime.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.proto.Accept;
import io.github.skywalker.proto.Accepted;
import io.github.skywalker.proto.Behind;
import io.github.skywalker.proto.Canvass;
import io.github.skywalker.proto.Change;
import io.github.skywalker.proto.ChangeRefused;
import io.github.skywalker.proto.Chosen;
import io.github.skywalker.proto.Confirm;
import io.github.skywalker.proto.Confirmed;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Favour;
import io.github.skywalker.proto.Forward;
import io.github.skywalker.proto.Founding;
import io.github.skywalker.proto.Leads;
import io.github.skywalker.proto.Learn;
import io.github.skywalker.proto.Learned;
import io.github.skywalker.proto.Leased;
import io.github.skywalker.proto.Prepare;
import io.github.skywalker.proto.Promise;
import io.github.skywalker.proto.Read;
import io.github.skywalker.proto.ReadAt;
import io.github.skywalker.proto.Refusal;
import io.github.skywalker.proto.Reject;
import io.github.skywalker.proto.Release;
import io.github.skywalker.proto.Released;
import io.github.skywalker.proto.Report;
import io.github.skywalker.proto.Stamp;
import io.github.skywalker.proto.Succeed;
import io.github.skywalker.proto.Untaught;
import io.github.skywalker.proto.Voted;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages between the classes of the core and those of Protocol Buffers. The bytes of
 * values are not copied. This class checks the form of received messages, and the core checks their
 * content.
 */
public final class MessageCodec {

  private MessageCodec() {}

  /** Thrown for a received message with an invalid form. */
  public static final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String what, @Nullable Throwable cause) {
      super(what, cause);
    }
  }

  /* Encoding. */

  /** Encodes a message of a group. */
  public static Envelope write(int group, Message message) {
    Envelope.Builder out = Envelope.newBuilder().setGroup(group);
    switch (message) {
      case Message.Canvass m ->
          out.setCanvass(Canvass.newBuilder().setBallot(write(m.ballot())).setFirst(m.first()));
      case Message.Favour m ->
          out.setFavour(
              Favour.newBuilder().setBallot(write(m.ballot())).setChosenUpTo(m.chosenUpTo()));
      case Message.Prepare m ->
          out.setPrepare(
              Prepare.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setFirst(m.first())
                  .setFrom(m.from()));
      case Message.Promise m -> out.setPromise(write(m));
      case Message.Reject m ->
          out.setReject(
              Reject.newBuilder().setBallot(write(m.ballot())).setPromised(write(m.promised())));
      case Message.Leased m ->
          out.setLeased(
              Leased.newBuilder().setBallot(write(m.ballot())).setLeftNanos(m.leftNanos()));
      case Message.Behind m ->
          out.setBehind(
              Behind.newBuilder().setBallot(write(m.ballot())).setChosenUpTo(m.chosenUpTo()));
      case Message.Untaught m ->
          out.setUntaught(
              Untaught.newBuilder().setBallot(write(m.ballot())).setChosenUpTo(m.chosenUpTo()));
      case Message.Accept m ->
          out.setAccept(
              Accept.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setInstance(m.instance())
                  .setValue(write(m.value()))
                  .setUpTo(m.upTo())
                  .setLearners(m.learners()));
      case Message.Accepted m ->
          out.setAccepted(
              Accepted.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setInstance(m.instance())
                  .setStamp(write(m.stamp())));
      case Message.Chosen m ->
          out.setChosen(Chosen.newBuilder().setBallot(write(m.ballot())).setUpTo(m.upTo()));
      case Message.Voted m ->
          out.setVoted(Voted.newBuilder().setBallot(write(m.ballot())).setUpTo(m.upTo()));
      case Message.Learn m -> out.setLearn(Learn.newBuilder().setFrom(m.from()));
      case Message.Learned m -> out.setLearned(write(m));
      case Message.Forward m ->
          out.setForward(Forward.newBuilder().setEntries(write(Value.batch(m.entries()))));
      case Message.Change m ->
          out.setChange(
              Change.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setId(m.id())
                  .setValue(write(m.value()))
                  .setForce(m.force()));
      case Message.ChangeRefused m ->
          out.setChangeRefused(
              ChangeRefused.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setId(m.id())
                  .setRefusal(
                      m.status() == Status.CONFLICT ? Refusal.CONFLICT : Refusal.NOT_CAUGHT_UP)
                  .setDetail(m.detail()));
      case Message.Confirm m ->
          out.setConfirm(Confirm.newBuilder().setBallot(write(m.ballot())).setTicket(m.ticket()));
      case Message.Confirmed m ->
          out.setConfirmed(
              Confirmed.newBuilder()
                  .setBallot(write(m.ballot()))
                  .setTicket(m.ticket())
                  .setStamp(write(m.stamp())));
      case Message.Release m -> out.setRelease(Release.newBuilder().setBallot(write(m.ballot())));
      case Message.Released m ->
          out.setReleased(Released.newBuilder().setBallot(write(m.ballot())));
      case Message.Read m -> out.setRead(Read.newBuilder().setId(m.id()).setMajority(m.majority()));
      case Message.Leads m ->
          out.setLeads(
              Leads.newBuilder().setBallot(write(m.ballot())).setId(m.id()).setIndex(m.index()));
      case Message.ReadAt m -> out.setReadAt(ReadAt.newBuilder().setId(m.id()).setIndex(m.index()));
      case Message.Succeed m -> out.setSucceed(Succeed.newBuilder().setBallot(write(m.ballot())));
    }
    return out.build();
  }

  private static io.github.skywalker.proto.Ballot write(Ballot ballot) {
    return io.github.skywalker.proto.Ballot.newBuilder()
        .setEpoch(ballot.epoch())
        .setRound(ballot.round())
        .setNode(ballot.node())
        .setBoot(ballot.boot())
        .build();
  }

  static Stamp write(GrantStamp stamp) {
    return Stamp.newBuilder().setBoot(stamp.boot()).setNumber(stamp.number()).build();
  }

  private static ByteString write(Value value) {
    return UnsafeByteOperations.unsafeWrap(value.bytes());
  }

  private static Founding write(Membership founding) {
    Founding.Builder out = Founding.newBuilder();
    founding.members().forEach(member -> out.addMembers(write(member)));
    return out.build();
  }

  /** Encodes a member. */
  public static io.github.skywalker.proto.Member write(Member member) {
    return io.github.skywalker.proto.Member.newBuilder()
        .setNode(member.nodeId())
        .setHost(member.host())
        .setPort(member.port())
        .build();
  }

  private static Promise.Builder write(Message.Promise message) {
    var out =
        Promise.newBuilder()
            .setBallot(write(message.ballot()))
            .setFirst(message.first())
            .setFrom(message.from())
            .setNext(message.next())
            .setWaitNanos(message.waitNanos())
            .setStamp(write(message.stamp()));
    for (Message.Report report : message.reports()) {
      var each = Report.newBuilder().setInstance(report.instance()).setValue(write(report.value()));
      if (report.accepted() != null) {
        each.setAccepted(write(report.accepted()));
      }
      out.addReports(each);
    }
    return out;
  }

  private static Learned.Builder write(Message.Learned message) {
    var out =
        Learned.newBuilder()
            .setFirst(message.first())
            .setChosenUpTo(message.chosenUpTo())
            .setOutvotes(message.outvotes());
    message.values().forEach(value -> out.addValues(write(value)));
    if (message.founding() != null) {
      out.setFounding(write(message.founding()));
    }
    return out;
  }

  /* Decoding. */

  /**
   * Decodes a message of a group.
   *
   * @return the message; null if this version does not know its kind, or if it is not for the
   *     replica of a group
   */
  public static @Nullable Message read(Envelope in) throws MalformedMessageException {
    try {
      return switch (in.getMessageCase()) {
        case CANVASS ->
            new Message.Canvass(read(in.getCanvass().getBallot()), in.getCanvass().getFirst());
        case FAVOUR ->
            new Message.Favour(read(in.getFavour().getBallot()), in.getFavour().getChosenUpTo());
        case PREPARE ->
            new Message.Prepare(
                read(in.getPrepare().getBallot()),
                in.getPrepare().getFirst(),
                in.getPrepare().getFrom());
        case PROMISE -> read(in.getPromise());
        case REJECT ->
            new Message.Reject(
                read(in.getReject().getBallot()), read(in.getReject().getPromised()));
        case LEASED ->
            new Message.Leased(read(in.getLeased().getBallot()), in.getLeased().getLeftNanos());
        case BEHIND ->
            new Message.Behind(read(in.getBehind().getBallot()), in.getBehind().getChosenUpTo());
        case UNTAUGHT ->
            new Message.Untaught(
                read(in.getUntaught().getBallot()), in.getUntaught().getChosenUpTo());
        case ACCEPT ->
            new Message.Accept(
                read(in.getAccept().getBallot()),
                in.getAccept().getInstance(),
                read(in.getAccept().getValue()),
                in.getAccept().getUpTo(),
                in.getAccept().getLearners());
        case ACCEPTED ->
            new Message.Accepted(
                read(in.getAccepted().getBallot()),
                in.getAccepted().getInstance(),
                read(in.getAccepted().getStamp()));
        case CHOSEN ->
            new Message.Chosen(read(in.getChosen().getBallot()), in.getChosen().getUpTo());
        case VOTED -> new Message.Voted(read(in.getVoted().getBallot()), in.getVoted().getUpTo());
        case LEARN -> new Message.Learn(in.getLearn().getFrom());
        case LEARNED -> read(in.getLearned());
        case FORWARD -> new Message.Forward(read(in.getForward().getEntries()).entries());
        case CHANGE ->
            new Message.Change(
                read(in.getChange().getBallot()),
                in.getChange().getId(),
                read(in.getChange().getValue()),
                in.getChange().getForce());
        case CHANGE_REFUSED -> read(in.getChangeRefused());
        case CONFIRM ->
            new Message.Confirm(read(in.getConfirm().getBallot()), in.getConfirm().getTicket());
        case CONFIRMED ->
            new Message.Confirmed(
                read(in.getConfirmed().getBallot()),
                in.getConfirmed().getTicket(),
                read(in.getConfirmed().getStamp()));
        case RELEASE -> new Message.Release(read(in.getRelease().getBallot()));
        case RELEASED -> new Message.Released(read(in.getReleased().getBallot()));
        case READ -> new Message.Read(in.getRead().getId(), in.getRead().getMajority());
        case LEADS ->
            new Message.Leads(
                read(in.getLeads().getBallot()), in.getLeads().getId(), in.getLeads().getIndex());
        case READ_AT -> new Message.ReadAt(in.getReadAt().getId(), in.getReadAt().getIndex());
        case SUCCEED -> new Message.Succeed(read(in.getSucceed().getBallot()));
        case HEARTBEAT,
            GRANT,
            ANNOUNCEMENTS,
            CONFIRMATIONS,
            CHECKPOINT_OFFER,
            PIECE_WANTED,
            PIECE,
            CHECKPOINT_GONE,
            CHECKPOINT_WANTED,
            CLUSTER_WANTED,
            CLUSTER_NEWS,
            STATE_DIGESTS,
            MACHINES_ASKED,
            MACHINES_TOLD,
            UPGRADE,
            UPGRADE_ANSWER,
            CONTROL_REQUEST,
            CONTROL_ANSWER,
            LINK_PROBE,
            LINK_ECHO,
            BULK_MARK,
            BULK_RECEIPT,
            FRAGMENT,
            REQUESTS,
            REPLIES,
            SURVEY,
            SURVEY_ANSWER,
            MESSAGE_NOT_SET ->
            null;
      };
    } catch (MalformedValueException | IllegalArgumentException malformed) {
      throw new MalformedMessageException(
          "a malformed " + in.getMessageCase() + ": " + malformed.getMessage(), malformed);
    }
  }

  private static Ballot read(io.github.skywalker.proto.Ballot in) {
    return Ballot.shared(in.getEpoch(), in.getRound(), in.getNode(), in.getBoot());
  }

  static GrantStamp read(Stamp in) {
    return new GrantStamp(in.getBoot(), in.getNumber());
  }

  private static Value read(ByteString in) throws MalformedValueException {
    return Value.decode(BackingArray.of(in));
  }

  private static Message read(Promise in) throws MalformedValueException {
    List<Message.Report> reports = new ArrayList<>(in.getReportsCount());
    for (Report report : in.getReportsList()) {
      reports.add(
          new Message.Report(
              report.getInstance(),
              report.hasAccepted() ? read(report.getAccepted()) : null,
              read(report.getValue())));
    }
    return new Message.Promise(
        read(in.getBallot()),
        in.getFirst(),
        in.getFrom(),
        in.getNext(),
        reports,
        read(in.getStamp()),
        in.getWaitNanos());
  }

  private static Message read(Learned in) throws MalformedValueException {
    List<Value> values = new ArrayList<>(in.getValuesCount());
    for (ByteString value : in.getValuesList()) {
      values.add(read(value));
    }
    return new Message.Learned(
        in.getFirst(),
        values,
        in.getChosenUpTo(),
        in.hasFounding() ? read(in.getFounding()) : null,
        in.getOutvotes());
  }

  private static Membership read(Founding in) {
    return Membership.founding(
        in.getMembersList().stream()
            .map(each -> new Member(each.getNode(), each.getHost(), each.getPort()))
            .toList());
  }

  private static @Nullable Message read(ChangeRefused in) {
    return switch (in.getRefusal()) {
      case CONFLICT -> refused(in, Status.CONFLICT);
      case NOT_CAUGHT_UP -> refused(in, Status.NOT_CAUGHT_UP);
      case UNSPECIFIED, UNRECOGNIZED -> null;
    };
  }

  private static Message refused(ChangeRefused in, Status status) {
    return new Message.ChangeRefused(read(in.getBallot()), in.getId(), status, in.getDetail());
  }
}
