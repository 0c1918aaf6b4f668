package io.github.skywalker.paxos.life;

import java.util.ArrayList;
import java.util.List;

/** Collects the effects of a step, and issues their tickets. */
final class Output {

  /** The ticket of an effect whose answer is not awaited. */
  static final long NO_TICKET = 0;

  private List<LifeEffect> effects = new ArrayList<>(0);
  private long lastTicket = NO_TICKET;

  void add(LifeEffect effect) {
    effects.add(effect);
  }

  long newTicket() {
    return ++lastTicket;
  }

  /** Returns the effects since the last call. */
  List<LifeEffect> take() {
    List<LifeEffect> taken = effects;
    effects = new ArrayList<>(0);
    return taken;
  }
}
