package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.keyspace.SlotMove;
import java.io.IOException;
import java.util.HashSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The steps of {@code SlotMover}, one for each call. */
final class Mover {
  final SlotGroup source;
  final SlotGroup target;
  final int replica;
  SlotSteps steps;
  ManagedReplica.Export export;
  SlotGroup addressee;
  int batches;
  BooleanSupplier isLate = () -> false;

  Mover(SlotGroup source, SlotGroup target, int replica) {
    this.source = source;
    this.target = target;
    this.replica = replica;
  }

  boolean isDone() {
    return source.state().outgoing() == null && source.state().surplus().isEmpty();
  }

  /** Returns the next value, and sets its addressee. */
  byte[] next() throws IOException {
    SlotMove move = source.state().outgoing();
    SlotMove arrived = target.state().incoming(source.state().group());
    addressee = source;
    if (move == null) {
      end();
      steps = new SlotSteps(source.state(), null);
      return source.replicas[replica].beginMove(target.state().group());
    }
    boolean isOwn = steps != null;
    steps = new SlotSteps(source.state(), move);
    if (move.phase() == SlotMove.Phase.RELEASED) {
      addressee = arrived.phase() == SlotMove.Phase.ADOPTED ? source : target;
      return addressee == source ? steps.purge() : steps.adopt();
    } else if (!isOwn
        || (arrived != null
            && arrived.attempt() == move.attempt()
            && arrived.phase() == SlotMove.Phase.DISCARDED)) {
      return steps.abort();
    } else if (arrived == null || arrived.attempt() != move.attempt()) {
      addressee = target;
      return steps.open();
    }
    export = export == null ? source.replicas[replica].export(steps, new HashSet<>()) : export;
    if (export.isSealed()) {
      return steps.release();
    } else if (move.phase() == SlotMove.Phase.COPYING && export.shouldFreeze()) {
      return steps.freeze();
    } else if (move.phase() == SlotMove.Phase.FROZEN && isLate.getAsBoolean()) {
      return steps.thaw();
    }
    addressee = target;
    batches++;
    if (move.phase() == SlotMove.Phase.FROZEN) {
      export.frozenAt(source.state().fence());
    }
    return export.next();
  }

  void step() throws IOException {
    byte[] value = next();
    assertEquals("", addressee.step(value));
  }

  void until(SlotMove.Phase phase) throws IOException {
    while (Stream.of(source.state().outgoing(), target.state().incoming(source.state().group()))
        .noneMatch(move -> move != null && move.phase() == phase)) {
      step();
    }
  }

  void finish() throws IOException {
    while (!isDone()) {
      step();
    }
    end();
  }

  void end() {
    if (export != null) {
      export.close();
      export = null;
    }
  }
}
