package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.ReleasedSites.CONSUMER;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.SENDER;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.EAST;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.WEST;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.WITNESS;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.TARGET;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.TYPE;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.get;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.machine.rocksdb.ReleasedSites.Site;
import io.github.skywalker.paxos.backup.BackupSource;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Writes the input of {@link ReleasedSitesTest}: the data directories of {@link ReleasedSites}, a
 * backup, and descriptions of both. {@code .ci/released-data} runs it with a released version.
 *
 * <p>The sender has a member at each site, and the target has its only one in the west. The west
 * stops first, so only the east and the witness have the last values of the sender. The sender's
 * messages have numbers:
 *
 * <ul>
 *   <li>1 and 2 are answered.
 *   <li>3 and 4 are answered too, but wait in the backup.
 *   <li>5 is executed by the target, but the sender lacks the reply.
 *   <li>6 and 7 wait in the checkpoint of the east, and 8 and 9 only in the logs.
 * </ul>
 */
final class ReleasedSitesWriter {

  static final String BACKUP = "backup";
  static final String CLUSTER = "cluster";

  private final Path directory;
  private final ReleasedSites sites;

  private ReleasedSitesWriter(Path directory, ReleasedSites sites) {
    this.directory = directory;
    this.sites = sites;
  }

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    IntSupplier ports = new AtomicInteger(27_241)::getAndIncrement;
    try (ReleasedSites sites = new ReleasedSites(directory.resolve(CLUSTER), ports)) {
      new ReleasedSitesWriter(directory, sites).run();
    }
  }

  /** Returns the file with the sender's journal in the backup or in the cluster. */
  static Path journal(Path directory, String part) {
    return directory.resolve(part + "-journal.txt");
  }

  /** Returns the file with {@link ReleasedSites#unreadEvents} of the backup or of the cluster. */
  static Path events(Path directory, String part) {
    return directory.resolve(part + "-events.txt");
  }

  private void run() throws Exception {
    sites.start(Site.values());
    createGroups();
    write("before the backup");
    send(1, 2);
    await(() -> sites.backlog(EAST) == 0);
    commit();
    write("unread in the backup");
    backUpWithWaitingMessages();

    loseTheReplyOfMessage5();
    sites.start(EAST, WITNESS);
    write("before the checkpoint");
    send(6, 7);
    get(sites.node(EAST).control().local().checkpoint(sites.id(EAST, SENDER)));
    sites.propose(EAST, "forget");
    send(8, 9);
    write("after the checkpoint");
    describe(CLUSTER, 5);
  }

  private void createGroups() throws Exception {
    Catalog catalog = sites.catalog(EAST);
    await(() -> catalog.layout().nodes().stream().filter(Layout.Host::isUp).count() == 3);
    get(catalog.createGroup(SENDER, TYPE, 3));
    get(catalog.createGroup(TARGET, TYPE, 1));
    int east = sites.node(EAST).self().nodeId();
    int west = sites.node(WEST).self().nodeId();
    await(() -> catalog.layout().group(TARGET).filter(group -> group.master() != 0).isPresent());
    if (catalog.layout().group(TARGET).orElseThrow().hasMember(east)) {
      get(catalog.moveReplica(TARGET, east, west));
    }
    await(() ->
        !catalog.layout().group(TARGET).orElseThrow().hasMember(east)
            && catalog.layout().groups().stream()
                .allMatch(group -> group.move().isEmpty() && !group.lacksReplicas()));
    get(catalog.pauseMoves());
  }

  private void backUpWithWaitingMessages() throws Exception {
    BackupSource source = new EarlyTarget();
    ClusterBackup.of(source).writeTo(directory.resolve(BACKUP));
    sites.stop(WEST);
    send(3, 4);
    ClusterBackup.of(source).writeTo(directory.resolve(BACKUP));
    describe(BACKUP, 2);
    sites.start(WEST);
    await(() -> sites.backlog(EAST) == 0);
    commit();
  }

  /** Repeats the first answers of the target, so that a second backup succeeds while it is down. */
  private final class EarlyTarget implements BackupSource {
    private final int target;
    private final Map<Integer, Catalog.Taken> taken = new HashMap<>();
    private final Map<List<Number>, byte[]> piecesOfTarget = new HashMap<>();

    EarlyTarget() throws Exception {
      this.target = sites.id(EAST, TARGET);
    }

    @Override
    public boolean isManaged() {
      return true;
    }

    @Override
    public String clusterName() {
      return sites.node(EAST).clusterName();
    }

    @Override
    public SortedSet<Integer> groups() {
      return sites.node(EAST).groups();
    }

    @Override
    public long checkpoint(int group) {
      if (group != target || !taken.containsKey(group)) {
        taken.put(group, sites.catalog(EAST).checkpoint(group).join());
      }
      return taken.get(group).instance();
    }

    @Override
    public byte[] read(int group, long instance, int file, long offset, int length) {
      Supplier<byte[]> piece =
          () ->
              sites
                  .catalog(EAST)
                  .readCheckpoint(group, taken.get(group), file, offset, length)
                  .join();
      return group == target
          ? piecesOfTarget.computeIfAbsent(List.of(file, offset, length), first -> piece.get())
          : piece.get();
    }
  }

  /** Stops all nodes. The sender has no majority any more when the target executes the message. */
  private void loseTheReplyOfMessage5() throws Exception {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    CompletableFuture<Void> isAlone = new CompletableFuture<>();
    sites.beforeMessage =
        message -> {
          arrived.complete(null);
          isAlone.join();
        };
    try {
      send(5);
      get(arrived);
      sites.stop(EAST, WITNESS);
    } finally {
      isAlone.complete(null);
    }
    sites.stop(WEST);
  }

  private void commit() throws Exception {
    get(sites.feed(EAST).commit(CONSUMER, get(sites.feed(EAST).status()).newest()));
  }

  private void send(int... numbers) throws Exception {
    for (int number : numbers) {
      sites.propose(EAST, "send message " + number);
    }
  }

  /** One round has more than the 16 KiB of events that a feed keeps outside of its files. */
  private void write(String text) throws Exception {
    for (int i = 1; i <= 20; i++) {
      sites.propose(EAST, "value " + i + " " + text + " " + ".".repeat(1000));
    }
  }

  private void describe(String part, int waitingMessages) throws Exception {
    if (sites.backlog(EAST) != waitingMessages) {
      throw new IllegalStateException(sites.backlog(EAST) + " messages wait in the " + part);
    }
    Files.write(journal(directory, part), sites.journal(EAST, SENDER));
    Files.write(events(directory, part), sites.unreadEvents(EAST));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("The condition has not come about within a minute");
      }
      LockSupport.parkNanos(20_000_000);
    }
  }
}
