package io.github.skywalker.paxos;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the pages that were written to files, like a file system with sparse files.
 *
 * <p>Thread: any.
 */
final class UsedPages {

  private static final int PAGE_BYTES = 4096;

  private final Map<Path, BitSet> pages = new HashMap<>();

  synchronized void written(Path file, long position, int bytes) {
    if (bytes > 0) {
      pages
          .computeIfAbsent(file, _ -> new BitSet())
          .set((int) (position / PAGE_BYTES), (int) ((position + bytes - 1) / PAGE_BYTES) + 1);
    }
  }

  /** Notes that a file or a directory has another name. */
  synchronized void renamed(Path from, Path to) {
    for (Path file : pages.keySet().stream().filter(each -> each.startsWith(from)).toList()) {
      pages.put(to.resolve(from.relativize(file)).normalize(), pages.remove(file));
    }
  }

  synchronized void deleted(Path file) {
    pages.remove(file);
  }

  /** Returns the size of all pages in bytes. */
  synchronized long bytes() {
    return pages.values().stream().mapToLong(BitSet::cardinality).sum() * PAGE_BYTES;
  }
}
