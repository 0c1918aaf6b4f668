package io.github.skywalker.testkit.sim.world;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.CheckpointGone;
import io.github.skywalker.proto.CheckpointName;
import io.github.skywalker.proto.CheckpointOffer;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Piece;
import io.github.skywalker.proto.PieceWanted;
import io.github.skywalker.simulation.CrashDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Forges checkpoint offers. In some offers, the manifest names a file outside the checkpoint's
 * directory, and the pieces that are sent match it. Everything else in the manifest is correct, so
 * that the receiver can detect the forgery only by the name.
 */
public final class CheckpointForger {

  /** The bytes before the state in a manifest: the format marker, the group and the instance. */
  private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

  private static final int MAX_UP = 6;

  /** The space for the longer name in a forged manifest. */
  private static final int MAX_NAME_BYTES = 1024;

  /** Identifies a forged offer by the node that made it, the group and the checkpoint. */
  private record ForgedOffer(int node, int group, CheckpointName name) {}

  /** The data to send for a forged offer: a forged manifest, and the files of a real checkpoint. */
  private record Forgery(byte[] manifest, Path checkpoint, List<String> files) {}

  private final NetworkConditions conditions;
  private final SplittableRandom random;
  private final Figures figures;
  private final Map<ForgedOffer, Forgery> forgeries = new HashMap<>();

  public CheckpointForger(NetworkConditions conditions, SplittableRandom random, Figures figures) {
    this.conditions = conditions;
    this.random = random;
    this.figures = figures;
  }

  /** Returns the message to send in place of this one: a forged offer, or the same message. */
  Envelope instead(SimNetwork by, Envelope said) {
    if (!said.hasCheckpointOffer() || !conditions.forges() || random.nextBoolean()) {
      return said;
    }
    CheckpointName real = said.getCheckpointOffer().getName();
    Path checkpoint =
        Path.of("/data/groups/" + said.getGroup() + "/checkpoint-" + real.getInstance())
            .toAbsolutePath();
    byte[] manifest = content(by, checkpoint.resolve("manifest"));
    if (manifest == null || !isWhole(manifest)) {
      return said;
    }
    Forgery forgery = forge(manifest, checkpoint);
    if (forgery.files.isEmpty()) {
      return said;
    }
    CheckpointName name =
        real.toBuilder().setManifestCrc(crc(forgery.manifest, forgery.manifest.length)).build();
    forgeries.put(new ForgedOffer(by.id(), said.getGroup(), name), forgery);
    figures.count("checkpoints offered with names that lead elsewhere");
    return Envelope.newBuilder()
        .setGroup(said.getGroup())
        .setCheckpointOffer(
            CheckpointOffer.newBuilder().setName(name).setManifestBytes(forgery.manifest.length))
        .build();
  }

  /**
   * Returns whether a manifest is undamaged. Receivers would refuse a forgery that was made from a
   * damaged one.
   */
  private static boolean isWhole(byte[] manifest) {
    int end = manifest.length - Integer.BYTES;
    return end > HEAD_BYTES && crc(manifest, end) == ByteBuffer.wrap(manifest).getInt(end);
  }

  /** Copies a manifest, and changes the name of one of its files. */
  private Forgery forge(byte[] manifest, Path checkpoint) {
    ByteBuffer in = ByteBuffer.wrap(manifest);
    int stateBytes = in.getInt(HEAD_BYTES);
    in.position(HEAD_BYTES + Integer.BYTES + stateBytes);
    int count = in.getInt();
    List<String> files = new ArrayList<>();
    ByteBuffer out = ByteBuffer.allocate(manifest.length + MAX_NAME_BYTES);
    out.put(manifest, 0, in.position());
    int chosen = random.nextInt(Math.max(1, count));
    for (int i = 0; i < count; i++) {
      byte[] name = new byte[in.getShort()];
      in.get(name);
      files.add(new String(name, StandardCharsets.UTF_8));
      byte[] said = i == chosen ? elsewhere(files.get(i)).getBytes(StandardCharsets.UTF_8) : name;
      out.putShort((short) said.length).put(said).putLong(in.getLong()).putInt(in.getInt());
    }
    out.putInt(crc(out.array(), out.position()));
    byte[] forged = new byte[out.position()];
    out.flip().get(forged);
    return new Forgery(forged, checkpoint, files);
  }

  /**
   * Returns a path outside the checkpoint's directory: beside it, in another group, or anywhere on
   * the disk.
   */
  private String elsewhere(String name) {
    int up = 1 + random.nextInt(MAX_UP);
    return switch (random.nextInt(3)) {
      case 0 -> "../".repeat(up) + name;
      case 1 -> name.substring(0, name.indexOf('/') + 1) + "../".repeat(1 + up) + name;
      default -> "/" + name;
    };
  }

  /**
   * Returns the answer to a request for a piece of a forged checkpoint, or null if the message is
   * not such a request.
   */
  Envelope answer(SimNetwork by, Envelope asked) {
    if (!asked.hasPieceWanted()) {
      return null;
    }
    PieceWanted wanted = asked.getPieceWanted();
    Forgery forgery = forgeries.get(new ForgedOffer(by.id(), asked.getGroup(), wanted.getName()));
    if (forgery == null) {
      return null;
    }
    int file = wanted.getFile();
    byte[] all =
        file == 0
            ? forgery.manifest
            : content(by, forgery.checkpoint.resolve(forgery.files.get(file - 1)));
    Envelope.Builder answer = Envelope.newBuilder().setGroup(asked.getGroup());
    int offset = (int) wanted.getOffset();
    if (all == null || offset >= all.length) {
      return answer
          .setCheckpointGone(CheckpointGone.newBuilder().setName(wanted.getName()))
          .build();
    }
    byte[] data = new byte[Math.min(wanted.getLength(), all.length - offset)];
    System.arraycopy(all, offset, data, 0, data.length);
    return answer
        .setPiece(
            Piece.newBuilder()
                .setName(wanted.getName())
                .setFile(file)
                .setOffset(offset)
                .setData(ByteString.copyFrom(data))
                .setCrc(crc(data, data.length)))
        .build();
  }

  /** Returns the content of a file of a node, or null if the file does not exist. */
  private static byte[] content(SimNetwork of, Path file) {
    CrashDisk disk = of.process().host().storage().disk();
    try {
      return disk.exists(file) ? disk.contentOf(file) : null;
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
