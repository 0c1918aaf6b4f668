package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Member;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.paxos.virtual.Wire;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.RefusalKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A connection between two nodes in virtual time, with the real {@link Handshake}. It carries
 * messages from the caller to the called node. An end arrives after all that was sent before.
 */
final class VirtualConnection {
  private static final String CLOSED = "it has closed the connection";

  final Member address;
  final Lane lane;

  private final VirtualNetwork caller;
  private final VirtualPeer callersPeer;
  private final Wire back;
  private final Runnable callerCloses = this::closeCallersEnd;
  private final Runnable calledCloses = this::closeCalledEnd;

  /** Bulk messages wait for the handshake. */
  private final List<Envelope> waiting = new ArrayList<>();

  private VirtualNetwork there;
  private Wire forth;
  private VirtualPeer calledPeer;
  private Identity callerIdentity;
  private Identity calledIdentity;
  private boolean hasCallerClosed;
  private boolean hasCalledClosed;

  VirtualConnection(VirtualNetwork caller, VirtualPeer peer, Member address, Lane lane) {
    this.caller = caller;
    this.callersPeer = peer;
    this.address = address;
    this.lane = lane;
    this.back = caller.wire();
  }

  /** Returns the called node; null until the caller has admitted it. */
  Identity called() {
    return calledIdentity;
  }

  /* The end of the caller. */

  void dial(boolean isMember) {
    there = caller.ports.at(address.port());
    if (there == null) {
      back.carry(() -> fail(VirtualPorts.REFUSED));
      return;
    }
    forth = there.wire();
    caller.atClose.add(callerCloses);
    there.atClose.add(calledCloses);
    Hello hello = caller.handshake.introduction(lane, address, isMember);
    forth.carry(() -> greeted(hello));
    caller.after(
        TimeUnit.MILLISECONDS.toNanos(Timeouts.DEFAULT.handshakeMillis()),
        () -> {
          if (calledIdentity == null) {
            fail("its handshake has taken too long");
          }
        });
  }

  private void answered(Hello answer) {
    if (hasCallerClosed) {
      return;
    }
    if (!answer.getRefusal().isEmpty()) {
      caller.reporter.refusedBy(
          Party.of(address.nodeId()), answer.getRefusalKind(), answer.getRefusal());
      caller.handshake.admission().refusedBy(address.nodeId(), answer);
      fail("it refuses this node: " + answer.getRefusal());
      return;
    }
    caller.handshake.admit(answer, caller::execute, verdict -> open(answer, verdict));
  }

  private void open(Hello answer, Verdict verdict) {
    if (!verdict.isAdmitted()) {
      caller.reporter.refused(Party.of(address.nodeId()), verdict.kind(), verdict.reason());
      fail(verdict.reason());
    } else if (!hasCallerClosed) {
      calledIdentity = Handshake.identity(answer);
      waiting.forEach(this::send);
      waiting.clear();
      callersPeer.opened(this);
    }
  }

  void send(Envelope message) {
    if (calledIdentity != null) {
      caller.ports.timeline().note(message.getMessageCase().getNumber());
      byte[] bytes = message.toByteArray();
      forth.carry(() -> receive(bytes));
    } else if (lane == Lane.BULK) {
      waiting.add(message);
    }
  }

  private void fail(String reason) {
    if (!hasCallerClosed && calledIdentity == null) {
      callersPeer.failed(this, reason);
    }
    endByCaller();
  }

  void endByCaller() {
    if (!hasCallerClosed) {
      closeCallersEnd();
      callersPeer.lost(this);
    }
  }

  private void closeCallersEnd() {
    hasCallerClosed = true;
    caller.atClose.remove(callerCloses);
    if (forth != null) {
      forth.carry(this::endByCalled);
    }
  }

  /* The end of the called node. */

  private void greeted(Hello hello) {
    String flaw = there.handshake.flawOfIntroduction(hello);
    if (flaw == null) {
      flaw = there.handshake.flawOfExpectation(hello);
    }
    if (flaw != null) {
      // As at a socket, a caller has no id until its introduction has passed.
      answer(
          hello,
          Party.of("a connection from " + hello.getHost()),
          Verdict.refused(RefusalKind.OTHER_REASON, flaw));
    } else {
      there.handshake.admit(
          hello, there::execute, verdict -> answer(hello, Party.of(hello.getNodeId()), verdict));
    }
  }

  private void answer(Hello hello, Party name, Verdict verdict) {
    if (hasCalledClosed) {
      return;
    }
    if (!verdict.isAdmitted()) {
      there.reporter.refused(name, verdict.kind(), verdict.reason());
      back.carry(() -> answered(Handshake.refusal(verdict)));
      endByCalled();
      return;
    }
    callerIdentity = Handshake.identity(hello);
    Hello answer = there.handshake.answer(lane, hello.getNodeId());
    back.carry(() -> answered(answer));
    calledPeer = there.peerOf(callerIdentity.member());
    calledPeer.arrived(this, callerIdentity.member());
  }

  private void receive(byte[] bytes) {
    int node = callerIdentity.nodeId();
    if (hasCalledClosed || there.receiver.receivedEncoded(node, bytes, 0, bytes.length)) {
      return;
    }
    try {
      there.receiver.received(node, callerIdentity.boot(), Envelope.parseFrom(bytes));
    } catch (InvalidProtocolBufferException invalid) {
      throw new AssertionError("A message cannot be parsed from its own bytes", invalid);
    }
  }

  void endByCalled() {
    if (!hasCalledClosed) {
      closeCalledEnd();
      if (calledPeer != null) {
        calledPeer.left(this);
      }
    }
  }

  private void closeCalledEnd() {
    hasCalledClosed = true;
    there.atClose.remove(calledCloses);
    back.carry(() -> fail(CLOSED));
  }
}
