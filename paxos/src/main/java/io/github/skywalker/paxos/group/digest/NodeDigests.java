package io.github.skywalker.paxos.group.digest;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.proto.MachineDigest;
import io.github.skywalker.proto.StateDigests;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The digests of the machines of one group on one node, after one instance.
 *
 * @param digests the digests by machine id
 * @param application identifies the code of the machines; see {@link ApplicationVersion}
 * @param library the version of the library
 * @param hasLoaded whether the machines have loaded a checkpoint since the start of the node
 * @param round see {@code Decision.round}
 * @param generation see {@link Evidence.Digest#generation}
 */
record NodeDigests(
    int node,
    long instance,
    SortedMap<Integer, ByteString> digests,
    String application,
    String library,
    boolean hasLoaded,
    int round,
    long generation) {

  NodeDigests {
    digests = Collections.unmodifiableSortedMap(new TreeMap<>(digests));
  }

  static NodeDigests read(int from, StateDigests message) {
    SortedMap<Integer, ByteString> digests = new TreeMap<>();
    message.getMachinesList().forEach(each -> digests.put(each.getMachine(), each.getDigest()));
    return new NodeDigests(
        from,
        message.getInstance(),
        digests,
        message.getApplication(),
        message.getLibrary(),
        message.getLoadedCheckpoint(),
        message.getRound(),
        message.getGeneration());
  }

  /** Identifies the code of the machines and of the library. */
  String release() {
    return (application.isEmpty() ? "" : application + ", ") + "Skywalker " + library;
  }

  /** Returns the boot count of the node. See {@code Life.generation}. */
  int boot() {
    return (int) (generation >>> Integer.SIZE);
  }

  /** Returns the digest of one machine; empty if this node has computed none. */
  Optional<Evidence.Digest> of(int machine) {
    return Optional.ofNullable(digests.get(machine))
        .map(digest ->
            new Evidence.Digest(
                node,
                HexFormat.of().formatHex(digest.toByteArray()),
                release(),
                hasLoaded,
                generation));
  }

  StateDigests write() {
    StateDigests.Builder message =
        StateDigests.newBuilder()
            .setInstance(instance)
            .setApplication(application)
            .setLibrary(library)
            .setLoadedCheckpoint(hasLoaded)
            .setRound(round)
            .setGeneration(generation);
    digests.forEach((machine, digest) ->
        message.addMachines(MachineDigest.newBuilder().setMachine(machine).setDigest(digest)));
    return message.build();
  }
}
