package io.github.skywalker.storage.node;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of the file {@code node.meta}.
 *
 * @param dataId random bytes that identify the data directory; created when the directory was
 *     formatted
 * @param bootCount how often the node was started
 * @param hasLog whether the log was created
 * @param longestLeaseNanos the longest lease that may still run, in nanoseconds
 * @param peers the peers that were admitted, by node id
 * @param format the format version of the file. Format 1 has none of the following fields, and
 *     lacks the start and the batch of a peer. It is only read.
 * @param finalizedFormat the newest format that every node of the cluster reads and will continue
 *     to use; from 1 to {@code format}
 * @param starts the ids of all starts since the file was converted from format 1, the newest last
 */
public record NodeMeta(
    String clusterName,
    int nodeId,
    byte[] dataId,
    long bootCount,
    boolean hasLog,
    long longestLeaseNanos,
    SortedMap<Integer, PeerRecord> peers,
    int format,
    int finalizedFormat,
    List<Long> starts) {

  /** The newest format version that this build reads and writes. */
  static final int NEWEST_FORMAT = 9;

  /** The format of the last release. A node runs in no older one. */
  static final int OLDEST_FORMAT = 8;

  /** The first eight bytes of the file. Their last byte is the format version, and is 0 here. */
  private static final long MAGIC = 0x534B594E4F444500L;

  static NodeMeta fresh(String clusterName, int nodeId, byte[] dataId) {
    return new NodeMeta(
        clusterName,
        nodeId,
        dataId.clone(),
        0,
        false,
        0,
        new TreeMap<>(),
        OLDEST_FORMAT,
        1,
        List.of());
  }

  /** Returns the content after one more start, which raises an older format. Rule S7. */
  NodeMeta started(long start) {
    List<Long> more = new ArrayList<>(starts);
    more.add(start);
    return withNextBootCount()
        .withFormat(Math.max(format, OLDEST_FORMAT), finalizedFormat, List.copyOf(more));
  }

  NodeMeta withNextBootCount() {
    long next = bootCount + 1;
    return with(next, hasLog, longestLeaseNanos, peers);
  }

  NodeMeta withLog() {
    return with(bootCount, true, longestLeaseNanos, peers);
  }

  NodeMeta withLongestLeaseNanos(long nanos) {
    return with(bootCount, hasLog, nanos, peers);
  }

  NodeMeta withPeers(Map<Integer, PeerRecord> changed) {
    SortedMap<Integer, PeerRecord> all = new TreeMap<>(peers);
    all.putAll(changed);
    return with(bootCount, hasLog, longestLeaseNanos, all);
  }

  /** Replaces the changing fields that all formats have. */
  private NodeMeta with(long boots, boolean log, long lease, SortedMap<Integer, PeerRecord> known) {
    return new NodeMeta(
        clusterName, nodeId, dataId, boots, log, lease, known, format, finalizedFormat, starts);
  }

  /** Replaces the format, and the fields that format 1 lacks. */
  NodeMeta withFormat(int version, int finalized, List<Long> ids) {
    return new NodeMeta(
        clusterName,
        nodeId,
        dataId,
        bootCount,
        hasLog,
        longestLeaseNanos,
        peers,
        version,
        finalized,
        ids);
  }

  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(MAGIC | format);
      out.writeUTF(clusterName);
      out.writeInt(nodeId);
      writeBytes(out, dataId);
      out.writeLong(bootCount);
      out.writeBoolean(hasLog);
      out.writeLong(longestLeaseNanos);
      out.writeInt(peers.size());
      for (Map.Entry<Integer, PeerRecord> peer : peers.entrySet()) {
        out.writeInt(peer.getKey());
        writeBytes(out, peer.getValue().dataId());
        out.writeLong(peer.getValue().start());
        out.writeLong(peer.getValue().batch());
      }
      out.writeByte(finalizedFormat - 1); // In format 2, this is the boolean "finalized".
      out.writeInt(starts.size());
      for (long start : starts) {
        out.writeLong(start);
      }
      out.writeInt(Checksum.of(bytes.toByteArray(), bytes.size()));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "Cannot encode node.meta: " + ExceptionText.rawMessage(e), e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads the result of {@link #encode}, in any format up to the newest.
   *
   * @throws DamagedException if the bytes are not valid
   */
  public static NodeMeta decode(byte[] bytes, Path file) throws DamagedException {
    int end = bytes.length - Integer.BYTES;
    if (end < Long.BYTES || Checksum.of(bytes, end) != ByteBuffer.wrap(bytes).getInt(end)) {
      throw damaged(file, "its checksum is wrong", null);
    }
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, end))) {
      int format = format(in.readLong(), file);
      String clusterName = in.readUTF();
      int nodeId = in.readInt();
      byte[] dataId = readBytes(in);
      long bootCount = in.readLong();
      boolean hasLog = in.readBoolean();
      long longestLeaseNanos = in.readLong();
      SortedMap<Integer, PeerRecord> peers = new TreeMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        int peer = in.readInt();
        byte[] id = readBytes(in);
        peers.put(
            peer,
            format == 1
                ? new PeerRecord(id, 0, 0)
                : new PeerRecord(id, in.readLong(), in.readLong()));
      }
      int finalizedFormat = format > 1 ? in.readUnsignedByte() + 1 : 1;
      if (finalizedFormat > format) {
        throw damaged(file, "its finalized format is newer than its format", null);
      }
      List<Long> starts = new ArrayList<>();
      for (int left = format > 1 ? in.readInt() : 0; left > 0; left--) {
        starts.add(in.readLong());
      }
      return new NodeMeta(
          clusterName,
          nodeId,
          dataId,
          bootCount,
          hasLog,
          longestLeaseNanos,
          peers,
          format,
          finalizedFormat,
          List.copyOf(starts));
    } catch (DamagedException e) {
      throw e;
    } catch (IOException e) {
      throw damaged(file, "it is incomplete", e);
    }
  }

  private static int format(long magic, Path file) throws DamagedException {
    int format = (int) (magic & 0xFF);
    if ((magic ^ MAGIC) >>> Byte.SIZE != 0 || format == 0) {
      throw damaged(file, "it does not begin like a node.meta file", null);
    }
    if (format > NEWEST_FORMAT) {
      throw new DamagedException(
          file
              + " has format "
              + format
              + ", and this version of the program reads formats up to "
              + NEWEST_FORMAT
              + ". Nothing was changed. Start the node with the version that it ran last, or a"
              + " later one.");
    }
    return format;
  }

  private static DamagedException damaged(Path file, String what, @Nullable Exception cause) {
    DamagedException e =
        new DamagedException(
            file
                + " is damaged: "
                + what
                + ". Nothing was changed. Restore the file, or replace the node by a new one with a"
                + " new id and an empty data directory.");
    if (cause != null) {
      e.initCause(cause);
    }
    return e;
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return bytes;
  }
}
