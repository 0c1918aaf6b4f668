package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.client.Answer;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Hash slots and their master, from the answer to CLUSTER SLOTS. Both ends are inclusive. */
record SlotRange(int first, int last, InetSocketAddress master) {

  /** Parses the answer of a server. A master without a host is on the host of that server. */
  static List<SlotRange> parse(Answer slots, InetSocketAddress server) {
    List<SlotRange> ranges = new ArrayList<>();
    for (Answer item : Words.items(slots)) {
      List<Answer> range = Words.items(item);
      List<Answer> master = Words.items(range.get(2));
      String host = Words.text(master.get(0));
      ranges.add(
          new SlotRange(
              number(range.get(0)),
              number(range.get(1)),
              InetSocketAddress.createUnresolved(
                  host.isEmpty() ? server.getHostString() : host, number(master.get(1)))));
    }
    return ranges;
  }

  private static int number(Answer answer) {
    return Integer.parseInt(Words.text(answer));
  }
}
