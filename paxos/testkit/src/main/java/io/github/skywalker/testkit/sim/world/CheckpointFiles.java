package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Copies the checkpoints of a user's machine between real files and a simulated disk. */
@NullMarked
public final class CheckpointFiles {

  /** Writes or reads the files of a checkpoint. */
  @FunctionalInterface
  public interface Access {
    void to(Path directory) throws IOException;
  }

  private final Disk disk;
  private final ScratchDirectory scratch;

  public CheckpointFiles(Disk disk, ScratchDirectory scratch) {
    this.disk = disk;
    this.scratch = scratch;
  }

  /** Copies the files that a machine writes to a directory of the simulated disk. */
  public void save(Path directory, Access writer) throws IOException {
    Path local = scratch.fresh();
    try {
      writer.to(local);
      copyToDisk(local, directory);
    } finally {
      ScratchDirectory.delete(local);
    }
  }

  private void copyToDisk(Path local, Path directory) throws IOException {
    disk.createDirectories(directory);
    List<Path> files;
    try (Stream<Path> found = Files.list(local)) {
      files = found.sorted().toList();
    }
    for (Path each : files) {
      Path target = directory.resolve(each.getFileName().toString());
      if (Files.isDirectory(each)) {
        copyToDisk(each, target);
      } else {
        try (Disk.DiskFile file = disk.open(target)) {
          file.write(ByteBuffer.wrap(Files.readAllBytes(each)), 0);
        }
      }
    }
  }

  /** Lets a machine read the files in a directory of the simulated disk. */
  public void load(Path directory, Access reader) throws IOException {
    Path local = scratch.fresh();
    try {
      copyFromDisk(directory, local);
      reader.to(local);
    } finally {
      ScratchDirectory.delete(local);
    }
  }

  private void copyFromDisk(Path directory, Path local) throws IOException {
    for (String name : disk.list(directory)) {
      Path source = directory.resolve(name);
      Path target = local.resolve(name);
      if (disk.kind(source) == Disk.Kind.DIRECTORY) {
        copyFromDisk(source, Files.createDirectory(target));
      } else {
        try (Disk.DiskFile file = disk.open(source)) {
          ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
          file.read(bytes, 0);
          Files.write(target, bytes.array());
        }
      }
    }
  }
}
