package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The content of a backup, stored as text in the file {@value #FILE}. The file is written last, so
 * a directory without it is an incomplete backup.
 *
 * @param id identifies the backup; random, in hexadecimal digits
 * @param clusterName the name of the cluster that was backed up
 * @param began when the backup began
 * @param ended when the backup was complete
 * @param groups the groups, ordered by id
 * @param omittedGroups the groups that were open on connected nodes, but not on the node that was
 *     backed up; in a managed cluster, also those that could not be read. If there are any, the
 *     backup is not one of the whole cluster.
 * @param isManaged whether the cluster is managed, so that one of the groups is its catalog
 */
public record BackupManifest(
    String id,
    String clusterName,
    Instant began,
    Instant ended,
    List<Group> groups,
    SortedSet<Integer> omittedGroups,
    boolean isManaged) {

  /** The name of the file in the directory of the backup. */
  public static final String FILE = "backup.manifest";

  private static final String TITLE = "Skywalker backup, format ";
  private static final int FORMAT = 1;

  /** The format for a managed cluster. Versions that would restore it as a static one refuse it. */
  private static final int MANAGED_FORMAT = 2;

  private static final String CHECKSUM = "checksum=";

  /**
   * One group in a backup.
   *
   * @param id the id of the group
   * @param instance the last instance that the backup contains; 0 if the group had executed nothing
   * @param taken when the checkpoint was taken
   * @param files the number of files of the state machines
   * @param bytes the total size of these files
   * @param checksum the CRC32C of the checkpoint's manifest, which has a checksum for each file
   */
  public record Group(int id, long instance, Instant taken, int files, long bytes, int checksum) {}

  /** Copies the groups. */
  public BackupManifest {
    groups = List.copyOf(groups);
    omittedGroups = Collections.unmodifiableSortedSet(new TreeSet<>(omittedGroups));
  }

  /** Returns the total size of the state of all groups in bytes. */
  public long totalBytes() {
    return groups.stream().mapToLong(Group::bytes).sum();
  }

  /**
   * Reads the manifest of a backup. Does not verify the files of the groups.
   *
   * @throws IOException if the directory is no backup, or the backup is incomplete or damaged
   */
  public static BackupManifest read(Path directory) throws IOException {
    Disk disk = new ReadOnlyDisk();
    if (disk.kind(directory) == Disk.Kind.NOTHING) {
      throw new IOException(directory + " does not exist.");
    }
    Path file = directory.resolve(FILE);
    byte[] bytes = disk.kind(file) == Disk.Kind.FILE ? DurableFiles.read(disk, file) : null;
    if (bytes == null) {
      throw new DamagedException(
          directory
              + " contains no "
              + FILE
              + ": it is not a backup, or the backup is incomplete. Use a complete backup.");
    }
    return decode(bytes, file);
  }

  /** Returns the same backup with other copies of its groups. */
  BackupManifest with(List<Group> copies) {
    return new BackupManifest(id, clusterName, began, ended, copies, omittedGroups, isManaged);
  }

  byte[] encode() {
    StringBuilder text =
        new StringBuilder(TITLE).append(isManaged ? MANAGED_FORMAT : FORMAT).append('\n');
    text.append("id=").append(id).append('\n');
    text.append("cluster=").append(escape(clusterName)).append('\n');
    text.append("began=").append(began).append('\n');
    text.append("ended=").append(ended).append('\n');
    if (!omittedGroups.isEmpty()) {
      text.append("omitted=").append(Joiner.on(',').join(omittedGroups)).append('\n');
    }
    for (Group group : groups) {
      text.append("group=").append(group.id);
      text.append(" instance=").append(group.instance);
      text.append(" taken=").append(group.taken);
      text.append(" files=").append(group.files);
      text.append(" bytes=").append(group.bytes);
      text.append(" checksum=").append(hex(group.checksum)).append('\n');
    }
    return (text + CHECKSUM + hex(Checksum.of(text.toString().getBytes(UTF_8))) + "\n")
        .getBytes(UTF_8);
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @param file the file that contains the bytes, for the error message
   */
  static BackupManifest decode(byte[] bytes, Path file) throws DamagedException {
    String text = new String(bytes, UTF_8);
    if (!text.startsWith(TITLE)) {
      throw new DamagedException(file + " is not the manifest of a backup.");
    }
    boolean isManaged = text.startsWith(TITLE + MANAGED_FORMAT + "\n");
    if (!isManaged && !text.startsWith(TITLE + FORMAT + "\n")) {
      throw new DamagedException(
          file
              + " has a format that this version does not read. Use the version that has made the"
              + " backup, or a later one.");
    }
    int end = text.lastIndexOf(CHECKSUM);
    String body = text.substring(0, Math.max(0, end));
    if (!text.equals(body + CHECKSUM + hex(Checksum.of(body.getBytes(UTF_8))) + "\n")) {
      throw new DamagedException(file + " is damaged: its checksum is wrong. Use another backup.");
    }
    try {
      return parse(body.lines().skip(1).toList(), isManaged);
    } catch (IllegalArgumentException | DateTimeException | NullPointerException malformed) {
      throw new DamagedException(file + " is malformed: " + ExceptionText.rawMessage(malformed));
    }
  }

  private static BackupManifest parse(List<String> lines, boolean isManaged) {
    Map<String, String> head = new HashMap<>();
    List<Group> groups = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("group=")) {
        groups.add(group(line));
      } else {
        put(head, line);
      }
    }
    return new BackupManifest(
        value(head, "id"),
        value(head, "cluster").translateEscapes(),
        Instant.parse(value(head, "began")),
        Instant.parse(value(head, "ended")),
        groups,
        Splitter.on(',')
            .omitEmptyStrings()
            .splitToStream(head.getOrDefault("omitted", ""))
            .map(Integer::valueOf)
            .collect(Collectors.toCollection(TreeSet::new)),
        isManaged);
  }

  private static Group group(String line) {
    Map<String, String> fields = new HashMap<>();
    for (String field : line.split(" ", -1)) {
      put(fields, field);
    }
    return new Group(
        Integer.parseInt(value(fields, "group")),
        Long.parseLong(value(fields, "instance")),
        Instant.parse(value(fields, "taken")),
        Integer.parseInt(value(fields, "files")),
        Long.parseLong(value(fields, "bytes")),
        HexFormat.fromHexDigits(value(fields, "checksum")));
  }

  private static void put(Map<String, String> fields, String field) {
    int equals = field.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException("expected name=value, but found \"" + field + '"');
    }
    fields.put(field.substring(0, equals), field.substring(equals + 1));
  }

  private static String value(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("it has no field " + name);
    }
    return value;
  }

  /** Writes a name in one line. */
  private static String escape(String name) {
    return name.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
  }

  private static String hex(int checksum) {
    return HexFormat.of().toHexDigits(checksum);
  }
}
