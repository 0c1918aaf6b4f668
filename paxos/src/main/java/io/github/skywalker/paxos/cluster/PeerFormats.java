package io.github.skywalker.paxos.cluster;

import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.proto.Upgrade;

/**
 * Reads the format numbers in messages. Older versions leave fields out: version 0.1.0 knows only
 * format 1 and sends no number, and for version 0.2.0 every upgrade leads to format 2.
 */
public final class PeerFormats {

  private PeerFormats() {}

  /** Returns the newest format that a peer can read. */
  public static int newest(StartRecord start) {
    return Math.max(1, start.getNewestFormat());
  }

  /** Returns the format of a peer's data directory. */
  static int used(StartRecord start) {
    return Math.max(1, start.getFormat());
  }

  /** Returns the newest format that a peer knows as finalized. */
  static int finalized(StartRecord start) {
    return Math.max(start.getFinalizedFormat(), start.getFinalized() ? used(start) : 1);
  }

  /** Returns the newest format that a new cluster may choose for a peer by itself. */
  static int madeFor(StartRecord start) {
    int named = Math.max(start.getMadeForFormat(), start.getMadeForFormat2() ? 2 : 1);
    return Math.max(named, used(start));
  }

  /** Returns the format that a refusal of the kind {@code NEWER_FORMAT_WANTED} asks for. */
  static int wanted(Hello refusal) {
    return Math.max(2, refusal.getWantedFormat());
  }

  /** Returns the format to which a finalization leads. */
  static int target(Upgrade step) {
    return Math.max(2, step.getFormat());
  }
}
