package io.github.skywalker.paxos.runtime;

import io.github.skywalker.storage.disk.Directories;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** Lets a program treat the directories on its command line as the tools of the library do. */
public final class DataPaths {

  /** The name of a file that every data directory of a node has. */
  public static final String NODE_FILE = NodeDirectory.META;

  private DataPaths() {}

  /** See {@link Directories#resolve(Path)}. */
  public static Path resolve(Path given) throws IOException {
    return Directories.resolve(given);
  }

  /** See {@link Directories#resolve(Path, String)}. */
  public static Path resolve(Path given, String marker) throws IOException {
    return Directories.resolve(given, marker);
  }

  /** See {@link Directories#create}. */
  public static void create(Path directory) throws IOException {
    Directories.create(directory);
  }
}
