package io.github.skywalker.examples.saber.ensemble;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The state of a server, as it shows it to other servers.
 *
 * @param nodeId the id of its node; while it has none, the id with which it would found
 * @param token a random number that identifies the process of an empty server; otherwise 0
 * @param listed the participants in its file
 * @param members the members that its node knows
 * @param founderTokens the tokens of the processes that have founded the ensemble, if it was one
 * @param knownNodes the ids of the nodes that its node has ever admitted
 * @param hasNewFile see {@link Identity#hasNewFile}
 */
record Card(
    Phase phase,
    int nodeId,
    long token,
    List<Member> listed,
    List<Member> members,
    Set<Long> founderTokens,
    Set<Integer> knownNodes,
    boolean hasNewFile) {

  enum Phase {
    /** The server is empty, and must not found an ensemble now. */
    WAITING,
    /** The server is empty, and has listened for an ensemble without finding one. */
    MAY_FOUND,
    /** The server has a node, which lags or has no contact with a majority. */
    STARTED,
    /** The node of the server has caught up with a majority. */
    READY
  }

  int server() {
    return ServerLine.idOf(nodeId);
  }

  boolean hasNode() {
    return phase == Phase.STARTED || phase == Phase.READY;
  }

  /** Whether this node shows the card. An empty server only names the id of a founder. */
  boolean belongsTo(Member node) {
    return hasNode() && nodeId == node.nodeId();
  }

  /** Whether the node is among the members that it knows. */
  boolean isMember() {
    return members.stream().anyMatch(this::belongsTo);
  }

  /** Whether the server is a participant in its own file. */
  boolean listsItself() {
    return Servers.find(listed, server()).isPresent();
  }

  byte[] encode() {
    Encoder out = new Encoder().putString(phase.name()).putInt(nodeId).putLong(token);
    out.putString(Words.of(listed)).putString(Words.of(members));
    out.putString(Words.of(founderTokens)).putString(Words.of(knownNodes));
    return out.putBool(hasNewFile).toArray();
  }

  /** Ignores further fields, which later versions may add. */
  static Card decode(byte[] note) throws IOException {
    Decoder in = new Decoder(note);
    try {
      return new Card(
          Phase.valueOf(in.readString("phase")),
          in.readInt("nodeId"),
          in.readLong("token"),
          Words.parse(in.readString("listed"), Member::parse),
          Words.parse(in.readString("members"), Member::parse),
          Set.copyOf(Words.parse(in.readString("founderTokens"), Long::valueOf)),
          Set.copyOf(Words.parse(in.readString("knownNodes"), Integer::valueOf)),
          in.readBool("hasNewFile"));
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }
}
