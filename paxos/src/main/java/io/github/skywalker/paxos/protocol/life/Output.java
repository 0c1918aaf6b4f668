package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.util.SmallLists;
import java.util.List;

/** Collects the effects of a step, and issues their tickets. */
final class Output {

  /** The ticket of an effect whose answer is not awaited. */
  static final long NO_TICKET = 0;

  private List<LifeEffect> effects = List.of();
  private long lastTicket = NO_TICKET;

  void add(LifeEffect effect) {
    effects = SmallLists.with(effects, effect);
  }

  long newTicket() {
    return ++lastTicket;
  }

  /** Returns the effects since the last call. */
  List<LifeEffect> take() {
    List<LifeEffect> taken = effects;
    effects = List.of();
    return taken;
  }
}
