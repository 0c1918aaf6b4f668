package io.github.skywalker.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The real file system without write access. Methods that would change a file throw {@link
 * ReadOnlyFileSystemException}.
 */
public final class ReadOnlyDisk implements Disk {

  private final FileDisk disk = new FileDisk();

  @Override
  public DiskFile open(Path file) throws IOException {
    if (!disk.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return new ReadOnlyFile(new OpenFile(file, StandardOpenOption.READ));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public Kind kind(Path path) throws IOException {
    return disk.kind(path);
  }

  @Override
  public @Nullable Object identity(Path file) throws IOException {
    return disk.identity(file);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) {
    throw new ReadOnlyFileSystemException();
  }

  @Override
  public void rename(Path from, Path to) {
    throw new ReadOnlyFileSystemException();
  }

  @Override
  public boolean link(Path file, Path name) {
    throw new ReadOnlyFileSystemException();
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return disk.isSameFile(one, other);
  }

  @Override
  public boolean hasOtherNames(Path file) throws IOException {
    return disk.hasOtherNames(file);
  }

  @Override
  public void delete(Path file) {
    throw new ReadOnlyFileSystemException();
  }

  @Override
  public void syncDirectory(Path directory) {
    throw new ReadOnlyFileSystemException();
  }

  @Override
  public long usableBytes(Path directory) {
    return 0;
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return disk.lock(file);
  }

  private record ReadOnlyFile(DiskFile file) implements DiskFile {

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return file.read(into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) {
      throw new ReadOnlyFileSystemException();
    }

    @Override
    public void force() {
      throw new ReadOnlyFileSystemException();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) {
      throw new ReadOnlyFileSystemException();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
