package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An empty file in a checkpoint, whose name has the checksum of the last value that the checkpoint
 * covers. A node that starts from the checkpoint compares that value with other nodes: Rule V1.
 * Checkpoints of versions up to 0.2.0 lack the file.
 */
public final class LastValueMark {

  private static final String PREFIX = "last-value.";
  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "([0-9a-f]{8})");

  private LastValueMark() {}

  /** Writes the file, unless the checksum is unknown. Thread: the loop that writes checkpoints. */
  static void write(Disk disk, Path checkpoint, OptionalInt checksum) throws IOException {
    if (checksum.isPresent()) {
      disk.open(checkpoint.resolve(PREFIX + HexFormat.of().toHexDigits(checksum.getAsInt())))
          .close();
    }
  }

  /** Returns the manifest of a checkpoint without all its other files, for a witness. Rule W4. */
  public static CheckpointManifest only(CheckpointManifest whole) {
    return new CheckpointManifest(
        whole.group(),
        whole.instance(),
        whole.state(),
        whole.files().stream().filter(file -> NAME.matcher(file.name()).matches()).toList());
  }

  /** Returns the checksum; empty if the checkpoint has no such file. */
  public static OptionalInt read(CheckpointManifest manifest) {
    return manifest.files().stream()
        .map(file -> NAME.matcher(file.name()))
        .filter(Matcher::matches)
        .mapToInt(name -> HexFormat.fromHexDigits(name.group(1)))
        .findFirst();
  }
}
