package io.github.skywalker.examples.saber.importer;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/**
 * The persistent nodes of a running ZooKeeper, in memory. They are read completely before the
 * target is changed.
 */
final class SourceTree {

  /** A node that is being read. */
  private static final class Entry extends SourceNode {
    private List<String> children = List.of();
    private boolean isDeleted;

    private Entry(String path) {
      super(path);
    }
  }

  private static final int WINDOW = 500;

  /** An estimate of the memory for a node, in addition to its path and data. */
  private static final int ENTRY_BYTES = 250;

  private final ZooKeeper source;
  private final PrintWriter out;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<List<ACL>, List<ACL>> sharedAcls = new HashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private int ephemerals;

  private SourceTree(ZooKeeper source, PrintWriter out) {
    this.source = source;
    this.out = out;
  }

  /** Reads all nodes except {@code /zookeeper}, one level after the other. */
  static SourceTree read(ZooKeeper source, PrintWriter out)
      throws IOException, InterruptedException {
    SourceTree tree = new SourceTree(source, out);
    Requests requests = tree.afterSync("Reading the source");
    List<Entry> level = List.of(new Entry("/"));
    while (!level.isEmpty()) {
      for (Entry entry : level) {
        tree.request(entry, requests);
      }
      requests.await();
      level = tree.add(level);
    }
    return tree;
  }

  /** Begins a step whose reads see all earlier writes, also on a server that lags. */
  private Requests afterSync(String step) throws IOException, InterruptedException {
    Requests requests = new Requests(step, WINDOW, out);
    requests.begin(0);
    source.sync("/", (code, path, _) -> requests.end(Code.get(code), path), null);
    requests.await();
    return requests;
  }

  private void request(Entry entry, Requests requests) throws IOException, InterruptedException {
    if (bytes.addAndGet(ENTRY_BYTES + entry.path.length()) > Runtime.getRuntime().maxMemory() / 2) {
      throw new IOException(
          "The tree does not fit in memory. Raise the heap, for example with"
              + " SABER_JAVA_OPTS=-Xmx8g.");
    }
    requests.begin(1);
    source.getData(
        entry.path,
        false,
        (code, path, _, data, stat) -> {
          entry.data = data;
          entry.stat = stat;
          bytes.addAndGet(data == null ? 0 : data.length);
          end(requests, entry, code);
        },
        null);
    requests.begin(0);
    source.getACL(
        entry.path,
        null,
        (code, path, _, acl, stat) -> {
          entry.acl = sharedAcls.computeIfAbsent(acl, same -> same);
          end(requests, entry, code);
        },
        null);
    requests.begin(0);
    source.getChildren(
        entry.path,
        false,
        (code, path, _, children) -> {
          entry.children = children;
          end(requests, entry, code);
        },
        null);
  }

  private static void end(Requests requests, Entry entry, int code) {
    entry.isDeleted |= Code.get(code) == Code.NONODE;
    requests.end(entry.isDeleted ? Code.OK : Code.get(code), entry.path);
  }

  /** Adds the nodes of a level, and returns the next level. */
  private List<Entry> add(List<Entry> level) throws IOException {
    List<Entry> next = new ArrayList<>();
    for (Entry entry : level) {
      if (entry.isDeleted) {
        continue;
      }
      if (entry.stat.getEphemeralOwner() != 0) {
        ephemerals++;
        continue;
      }
      entry.checkAcl();
      entries.add(entry);
      entry.children.stream()
          .map(entry::childPath)
          .filter(path -> !path.equals("/zookeeper"))
          .map(Entry::new)
          .forEach(next::add);
      entry.children = List.of();
    }
    return next;
  }

  /** Returns the nodes: first the root, and each parent before its children. */
  List<SourceNode> entries() {
    return List.copyOf(entries);
  }

  int ephemerals() {
    return ephemerals;
  }

  /** Returns the paths whose data, ACL or children have changed since they were read. */
  List<String> changedPaths() throws IOException, InterruptedException {
    List<String> changed = new ArrayList<>();
    Requests requests = afterSync("Checking the source for changes");
    for (Entry entry : entries) {
      requests.begin(1);
      source.exists(
          entry.path,
          false,
          (code, path, _, stat) -> {
            if (!entry.stat.equals(stat)) {
              changed.add(path);
            }
            end(requests, entry, code);
          },
          null);
    }
    requests.await();
    return changed;
  }
}
