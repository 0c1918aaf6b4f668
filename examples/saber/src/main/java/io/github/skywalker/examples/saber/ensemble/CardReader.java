package io.github.skywalker.examples.saber.ensemble;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.Visits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the cards of other servers. */
interface CardReader {

  /**
   * Visits the addresses of these nodes, and returns the cards of the servers that have answered.
   */
  Map<Address, Card> read(Collection<Member> places) throws InterruptedException;

  /** Returns the card of a node, if that node answers at its address. */
  default Optional<Card> readOf(Member node) throws InterruptedException {
    return Optional.ofNullable(read(List.of(node)).get(Address.of(node)))
        .filter(card -> card.belongsTo(node));
  }

  static CardReader of(Visits visits) {
    return places -> {
      Map<Address, Card> cards = new LinkedHashMap<>();
      Answer.collect(visits, places.stream().map(Address::of).toList())
          .forEach((address, answer) ->
              Optional.ofNullable(answer.card()).ifPresent(card -> cards.put(address, card)));
      return cards;
    };
  }
}
