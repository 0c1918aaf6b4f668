package io.github.skywalker.examples.journey.keyspace;

import java.util.HashSet;
import java.util.Set;

/** Limits the total size of the collections that one command uses in format 2. */
final class UsedCollections {

  private Set<Bytes> keys = new HashSet<>();
  private long bytes;

  /** Counts a collection, once for each command. Throws the error reply above the limit. */
  void add(byte[] key, Container collection) {
    if (keys.add(new Bytes(key))) {
      bytes += collection.bytes();
      if (bytes > DataLimits.FORMAT_2_COMMAND_BYTES) {
        throw new CommandException(
            "ERR the collections of one command can have at most "
                + DataLimits.FORMAT_2_COMMAND_BYTES
                + " bytes together; use fewer keys at a time");
      }
    }
  }

  void nextCommand() {
    if (!keys.isEmpty()) {
      keys = new HashSet<>();
      bytes = 0;
    }
  }
}
