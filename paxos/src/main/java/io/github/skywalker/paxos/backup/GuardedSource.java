package io.github.skywalker.paxos.backup;

import java.io.IOException;
import java.util.SortedSet;

/** A source whose checkpoints fail once its {@link BackupSource#stamp} has changed. */
record GuardedSource(BackupSource source, String stamp) implements BackupSource {

  /** Reads the first stamp. Call it before the first checkpoint. */
  static BackupSource of(BackupSource source) throws IOException {
    String first = source.stamp();
    return first.isEmpty() ? source : new GuardedSource(source, first);
  }

  @Override
  public long checkpoint(int group) throws IOException {
    long instance = source.checkpoint(group);
    String present = source.stamp();
    if (!present.equals(stamp)) {
      throw new IOException(
          "the service has moved data between its groups during the backup (first \""
              + stamp
              + "\", now \""
              + present
              + "\"). Repeat the backup.");
    }
    return instance;
  }

  @Override
  public String clusterName() throws IOException {
    return source.clusterName();
  }

  @Override
  public SortedSet<Integer> groups() throws IOException {
    return source.groups();
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    return source.read(group, instance, file, offset, length);
  }

  @Override
  public SortedSet<Integer> otherGroups() throws IOException {
    return source.otherGroups();
  }

  @Override
  public boolean isManaged() throws IOException {
    return source.isManaged();
  }
}
