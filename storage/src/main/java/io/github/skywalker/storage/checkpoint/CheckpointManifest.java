package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The manifest of a checkpoint: its group, its instance, and its files. A manifest may come from a
 * peer, so the constructors check it. A valid manifest names only regular files below its own
 * directory. Rule C5.
 *
 * @param instance the last instance that the checkpoint contains
 * @param state the encoded state of the built-in machines; must not be changed
 * @param files the files, sorted by name
 */
public record CheckpointManifest(int group, long instance, byte[] state, List<Item> files) {

  public static final int MAX_FILES = 10_000;

  /**
   * The maximum length of one part of a file name in bytes. This is the usual limit of file
   * systems.
   */
  public static final int MAX_NAME_BYTES = 255;

  /** The maximum number of parts in a file name. */
  public static final int MAX_DEPTH = 16;

  public static final int MAX_BYTES = 16 << 20;

  private static final long MAGIC = 0x534B594348454301L;
  private static final int CRC_BYTES = Integer.BYTES;

  /**
   * One file.
   *
   * @param name the name relative to the directory of the checkpoint, with {@code /} between its
   *     parts
   * @param size the size in bytes
   * @param crc the CRC32C of the content
   */
  public record Item(String name, long size, int crc) {

    /**
     * Checks the name and the size.
     *
     * @throws IllegalArgumentException if the name could refer to a file outside the directory, if
     *     this system cannot have a file with this name, or if the size is negative
     */
    public Item {
      if (size < 0) {
        throw new IllegalArgumentException("a file has the negative size " + size);
      }
      String[] parts = name.split("/", -1);
      if (parts.length > MAX_DEPTH) {
        throw new IllegalArgumentException(
            "a file name has "
                + parts.length
                + " parts, but at most "
                + MAX_DEPTH
                + " are allowed");
      }
      for (String part : parts) {
        checkPart(part);
      }
      // Throws an exception if the locale's character set cannot encode the name.
      var _ = Path.of(name);
    }

    private static void checkPart(String part) {
      boolean plain =
          !part.isEmpty()
              && !part.equals(".")
              && !part.equals("..")
              && part.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES
              && part.chars().allMatch(c -> c >= ' ' && c != '\\' && c != ':' && c != 0x7F);
      if (!plain) {
        throw new IllegalArgumentException(
            "a file name contains the invalid part \""
                + part.substring(0, Math.min(40, part.length()))
                + '"');
      }
    }
  }

  /**
   * Checks the manifest.
   *
   * @throws IllegalArgumentException if two files have the same name, if a file is also the
   *     directory of another one, or if there are too many files
   */
  public CheckpointManifest {
    if (group < 0 || instance < 1) {
      throw new IllegalArgumentException("invalid group " + group + " or instance " + instance);
    }
    if (files.size() > MAX_FILES) {
      throw new IllegalArgumentException(
          files.size() + " files, but at most " + MAX_FILES + " are allowed");
    }
    files = List.copyOf(files);
    Set<String> names = new HashSet<>();
    long total = 0;
    for (Item file : files) {
      total = Math.addExact(total, file.size());
      if (!names.add(file.name()) || file.name().equals(GroupCheckpoints.MANIFEST)) {
        throw new IllegalArgumentException("the file name " + file.name() + " is not unique");
      }
    }
    for (Item file : files) {
      for (int at = file.name().indexOf('/'); at > 0; at = file.name().indexOf('/', at + 1)) {
        if (names.contains(file.name().substring(0, at))) {
          throw new IllegalArgumentException("the directory of " + file.name() + " is also a file");
        }
      }
    }
  }

  public long totalBytes() {
    return files.stream().mapToLong(Item::size).sum();
  }

  /** Returns the encoded manifest, with a checksum at the end. */
  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(MAGIC);
      out.writeInt(group);
      out.writeLong(instance);
      out.writeInt(state.length);
      out.write(state);
      out.writeInt(files.size());
      for (Item file : files) {
        byte[] name = file.name().getBytes(StandardCharsets.UTF_8);
        out.writeShort(name.length);
        out.write(name);
        out.writeLong(file.size());
        out.writeInt(file.crc());
      }
      out.writeInt(Checksum.of(bytes.toByteArray(), bytes.size()));
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return bytes.toByteArray();
  }

  /** Returns the checksum that ends the encoding. It covers the checksums of all files. */
  public int checksum() {
    byte[] bytes = encode();
    return Checksum.of(bytes, bytes.length - Integer.BYTES);
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @throws DamagedException if the bytes are not a valid manifest
   */
  public static CheckpointManifest decode(byte[] bytes) throws DamagedException {
    int end = bytes.length - CRC_BYTES;
    if (end < Long.BYTES || Checksum.of(bytes, end) != ByteBuffer.wrap(bytes).getInt(end)) {
      throw new DamagedException("The manifest is damaged: its checksum is wrong");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, end);
    try {
      if (in.getLong() != MAGIC) {
        throw new DamagedException("The manifest has an unknown format version");
      }
      int group = in.getInt();
      long instance = in.getLong();
      byte[] state = read(in, in.getInt());
      int count = in.getInt();
      if (count < 0 || count > MAX_FILES) {
        throw new DamagedException(
            "The manifest has " + count + " files, but at most " + MAX_FILES + " are allowed");
      }
      List<Item> files = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        byte[] name = read(in, Short.toUnsignedInt(in.getShort()));
        files.add(new Item(new String(name, StandardCharsets.UTF_8), in.getLong(), in.getInt()));
      }
      if (in.hasRemaining()) {
        throw new DamagedException("The manifest is followed by extra bytes");
      }
      return new CheckpointManifest(group, instance, state, files);
    } catch (BufferUnderflowException incomplete) {
      throw new DamagedException("The manifest is incomplete");
    } catch (IllegalArgumentException | ArithmeticException invalid) {
      throw new DamagedException("The manifest is invalid: " + ExceptionText.rawMessage(invalid));
    }
  }

  private static byte[] read(ByteBuffer in, int length) throws DamagedException {
    if (length < 0 || length > in.remaining()) {
      throw new DamagedException("The manifest contains an invalid length: " + length);
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
