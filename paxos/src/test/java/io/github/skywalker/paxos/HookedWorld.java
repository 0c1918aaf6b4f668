package io.github.skywalker.paxos;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.Flow;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.simulation.CrashDisk.Faults;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TaskLoop;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The surroundings of the {@link TestBed}, with hooks. Tests can delay or fail operations on the
 * disk, observe the votes that leave, and drop or change messages.
 */
public final class HookedWorld implements World {

  private final World machine = TestBed.current().world();

  /**
   * For each group, the highest instance for which a vote was sent; 0 if only promises were sent.
   */
  private final Map<Integer, Long> voted = new ConcurrentHashMap<>();

  /** For each group, the vote that was sent last. */
  private final Map<Integer, Envelope> votes = new ConcurrentHashMap<>();

  /** The kinds of messages that were sent before others, and in their turn. */
  final Set<Envelope.MessageCase> sentFirst = ConcurrentHashMap.newKeySet();

  final Set<Envelope.MessageCase> sentInTurn = ConcurrentHashMap.newKeySet();

  private final Map<String, RunLoop> loops = new ConcurrentHashMap<>();

  /** The time by which the node's clock is ahead of the clock of the computer. */
  private final AtomicLong aheadNanos = new AtomicLong();

  /** By how many milliseconds the node's time of day is ahead. */
  volatile long wallAheadMillis;

  /** Runs when the network is open, and the other parts of the node do not exist yet. */
  volatile Runnable networkOpened = () -> {};

  private final AtomicLong awakeSince = new AtomicLong(Long.MIN_VALUE / 2);

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return machine.clock().nanos() + aheadNanos.get();
        }

        @Override
        public long awakeSince(long now) {
          return awakeSince.get();
        }

        @Override
        public long wallMillis() {
          return machine.clock().wallMillis() + wallAheadMillis;
        }
      };

  /** Called before each operation on a file. An exception that it returns is thrown. */
  public volatile Faults faults = (operation, file) -> null;

  /** Returns whether a message that is being sent is lost. */
  public volatile Predicate<Envelope> loses = message -> false;

  /** Returns whether all messages to a node are lost. */
  volatile IntPredicate losesTo = node -> false;

  /** Replaces each message that is being sent. */
  public volatile UnaryOperator<Envelope> alters = message -> message;

  /** Returns whether an arriving message is dropped. */
  volatile Predicate<Envelope> drops = message -> false;

  /** Returns whether the test takes a task of the loop with a name, in place of that loop. */
  volatile BiPredicate<String, Runnable> diverts = (loop, task) -> false;

  /** Returns the addresses to which a host name leads now. */
  volatile Function<Address, List<Address>> resolves = List::of;

  /** Timers with a longer delay than this never fire. */
  volatile long longestTimerNanos = Long.MAX_VALUE;

  /** The memory for votes while the node lags. */
  volatile long lagBytes = machine.lagBytes();

  /** The bound of the log while the checkpoints are small; 0 for the default. */
  volatile long logBound;

  /** The least number of commands that a start may execute again. */
  volatile long replayBound = machine.leastReplayBound();

  /** Whether the disk reports that it is full. */
  volatile boolean full;

  /** The size of the disk in bytes, as the disk reports it. */
  volatile long diskBytes = Long.MAX_VALUE;

  /** The bytes that the node has read from its files. */
  final AtomicLong readBytes = new AtomicLong();

  /** The pages that the node has written. */
  final UsedPages usedPages = new UsedPages();

  /** Whether the node does not say which data directory it expects, like version 0.1.0. */
  volatile boolean expectsAnyDirectory;

  /** The addresses of peers, where they differ from those in the log. */
  volatile Map<Integer, Member> places = Map.of();

  /** The index that was opened last. */
  volatile WatchedIndex index;

  /** Returns the highest instance of a group for which a vote was sent; 0 if there is none. */
  long voted(int group) {
    return voted.getOrDefault(group, 0L);
  }

  /** Makes the disk report so many free bytes, less those that the node writes from now on. */
  public void leaveRoom(long bytes) {
    diskBytes = usedPages.bytes() + bytes;
  }

  /** Returns whether a vote of a group was sent. */
  boolean hasVoted(int group) {
    return voted.containsKey(group);
  }

  /** Makes the node's clock report that the machine was suspended until now. */
  void wakeUp() {
    awakeSince.set(clock.nanos());
  }

  /** Moves the node's clock forward. */
  public void moveClock(Duration by) {
    aheadNanos.addAndGet(by.toNanos());
  }

  /** Waits for a vote in a group, and returns the ballot of the last one. */
  Ballot ballotOfVote(int group) throws Exception {
    TestCluster.await(() -> votes.containsKey(group));
    return ((Message.Accepted) MessageCodec.read(votes.get(group))).ballot();
  }

  List<RunLoop> loops() {
    return List.copyOf(new TreeMap<>(loops).values());
  }

  /** Returns a loop of the node by its name. */
  RunLoop loopNamed(String name) {
    return Objects.requireNonNull(loops.get(name), name);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public RunLoop loop(String name) {
    return named(name, machine.loop(name));
  }

  @Override
  public RunLoop inlineLoop(String name, Duration limit) {
    return named(name, machine.inlineLoop(name, limit));
  }

  @Override
  public RunLoop networkLoop(String name, Duration polling) throws IOException {
    return named(name, machine.networkLoop(name, polling));
  }

  @Override
  public List<? extends TaskLoop> sharedLoops(String owner, List<String> roles) {
    List<TaskLoop> shared = new ArrayList<>(machine.sharedLoops(owner, roles));
    for (int i = 0; i < shared.size(); i++) {
      if (shared.get(i) instanceof RunLoop virtual) {
        shared.set(i, new HookedLoop(roles.get(i), virtual));
      }
    }
    return shared;
  }

  @Override
  public RunLoop onDemandLoop(String name) {
    return new HookedLoop(name, machine.onDemandLoop(name));
  }

  @Override
  public Executor subscribers() {
    return machine.subscribers();
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    return machine.await(future, nanos);
  }

  private RunLoop named(String name, RunLoop real) {
    RunLoop loop = new HookedLoop(name, real);
    loops.put(name, loop);
    return loop;
  }

  @Override
  public Disk disk() {
    return new HookedDisk(machine.disk());
  }

  @Override
  public SegmentIndex index(Path directory, long reserveBytes) throws IOException {
    index = new WatchedIndex(machine.index(directory, reserveBytes));
    return index;
  }

  @Override
  public BoundAddress bind(RunLoop loop, NodeOptions options) throws IOException {
    BoundAddress address = machine.bind(((HookedLoop) loop).loop, options);
    return new BoundAddress() {
      @Override
      public Network open(byte[] dataId, int boot, Admission admission, Network.Receiver receiver)
          throws IOException {
        Network network =
            address.open(
                dataId, boot, new HookedAdmission(admission), new HookedReceiver(receiver));
        networkOpened.run();
        return new HookedNetwork(network);
      }

      @Override
      public void close() {
        address.close();
      }
    };
  }

  @Override
  public byte[] freshDataId() {
    return machine.freshDataId();
  }

  @Override
  public long leastLogBound(NodeOptions options) {
    return logBound == 0 ? machine.leastLogBound(options) : logBound;
  }

  @Override
  public long leastReplayBound() {
    return replayBound;
  }

  @Override
  public long lagBytes() {
    return lagBytes;
  }

  @Override
  public long seed() {
    return machine.seed();
  }

  private void ask(Operation operation, Path file) throws IOException {
    IOException fault = faults.at(operation, file);
    if (fault != null) {
      throw fault;
    }
  }

  private final class HookedNetwork implements Network {
    private final Network network;

    HookedNetwork(Network network) {
      this.network = network;
    }

    @Override
    public void send(int node, Lane lane, Envelope message) {
      sentInTurn.add(message.getMessageCase());
      send(node, message, altered -> network.send(node, lane, altered));
    }

    @Override
    public Flow flow() {
      return network.flow();
    }

    @Override
    public void sendFirst(int node, Envelope message) {
      sentFirst.add(message.getMessageCase());
      send(node, message, altered -> network.sendFirst(node, altered));
    }

    private void send(int node, Envelope message, Consumer<Envelope> way) {
      if (message.hasAccepted()) {
        voted.merge(message.getGroup(), message.getAccepted().getInstance(), Math::max);
        votes.put(message.getGroup(), message);
      } else if (message.hasPromise()) {
        voted.putIfAbsent(message.getGroup(), 0L);
      }
      if (!losesTo.test(node) && !loses.test(message)) {
        way.accept(alters.apply(message));
      }
    }

    @Override
    public void know(Member peer) {
      network.know(places.getOrDefault(peer.nodeId(), peer));
    }

    @Override
    public void know(Member peer, AddressSource source) {
      network.know(places.getOrDefault(peer.nodeId(), peer), source);
    }

    @Override
    public void setMembers(Collection<Member> members) {
      network.setMembers(
          members.stream().map(peer -> places.getOrDefault(peer.nodeId(), peer)).toList());
    }

    @Override
    public Optional<Member> presentAddress(int node) {
      return network.presentAddress(node);
    }

    @Override
    public CompletableFuture<List<Address>> resolve(Address name) {
      return CompletableFuture.completedFuture(resolves.apply(name));
    }

    @Override
    public CompletableFuture<NodeCard> visit(Address address, NodeCard own) {
      return network.visit(address, own);
    }

    @Override
    public void forget(int node) {
      network.forget(node);
    }

    @Override
    public void disconnect(int node) {
      network.disconnect(node);
    }

    @Override
    public Optional<String> failure(int node) {
      return network.failure(node);
    }

    @Override
    public void close() {
      network.close();
    }
  }

  private final class HookedAdmission implements Admission {
    private final Admission admission;

    HookedAdmission(Admission admission) {
      this.admission = admission;
    }

    @Override
    public CompletionStage<Verdict> admit(Hello hello) {
      return admission.admit(hello);
    }

    @Override
    public StartRecord introduce(int toNode) {
      return admission.introduce(toNode);
    }

    @Override
    public byte[] dataIdOf(int node) {
      return expectsAnyDirectory ? new byte[0] : admission.dataIdOf(node);
    }

    @Override
    public void otherDirectoryExpected(int byNode) {
      admission.otherDirectoryExpected(byNode);
    }

    @Override
    public boolean mayExcludeOthers() {
      return admission.mayExcludeOthers();
    }

    @Override
    public void refusedBy(int node, Hello refusal) {
      admission.refusedBy(node, refusal);
    }

    @Override
    public Visitors visitors() {
      return admission.visitors();
    }
  }

  private final class HookedReceiver implements Network.Receiver {
    private final Network.Receiver receiver;

    HookedReceiver(Network.Receiver receiver) {
      this.receiver = receiver;
    }

    @Override
    public void received(int node, int boot, Envelope message) {
      if (!drops.test(message)) {
        receiver.received(node, boot, message);
      }
    }

    @Override
    public void connected(Member peer, int boot) {
      receiver.connected(peer, boot);
    }

    @Override
    public void disconnected(int node) {
      receiver.disconnected(node);
    }
  }

  /** A loop whose timers use the node's clock. */
  private final class HookedLoop implements RunLoop {
    private final String name;
    private final RunLoop loop;

    HookedLoop(String name, RunLoop loop) {
      this.name = name;
      this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
      if (!diverts.test(name, task)) {
        loop.execute(task);
      }
    }

    @Override
    public Timer at(long nanos, Runnable task) {
      if (nanos - clock().nanos() > longestTimerNanos) {
        return () -> {};
      }
      return loop.at(nanos - aheadNanos.get(), task);
    }

    @Override
    public boolean inLoop() {
      return loop.inLoop();
    }

    @Override
    public void close() {
      loop.close();
    }

    @Override
    public boolean close(long timeoutNanos) {
      return loop.close(timeoutNanos);
    }
  }

  private final class HookedDisk implements Disk {
    private final Disk disk;

    HookedDisk(Disk disk) {
      this.disk = disk;
    }

    @Override
    public DiskFile open(Path file) throws IOException {
      ask(Operation.OPEN, file);
      return new HookedFile(file, disk.open(file));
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
    public Object identity(Path file) throws IOException {
      return disk.identity(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
      return disk.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
      ask(Operation.NAME, directory);
      disk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      ask(Operation.NAME, from);
      disk.rename(from, to);
      usedPages.renamed(from, to);
    }

    @Override
    public boolean link(Path file, Path name) throws IOException {
      return disk.link(file, name);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
      return disk.isSameFile(one, other);
    }

    @Override
    public boolean hasStamps() {
      return disk.hasStamps();
    }

    @Override
    public @Nullable Stamp stamp(Path file) throws IOException {
      return disk.stamp(file);
    }

    @Override
    public boolean hasOtherNames(Path file) throws IOException {
      return disk.hasOtherNames(file);
    }

    @Override
    public void delete(Path file) throws IOException {
      ask(Operation.NAME, file);
      disk.delete(file);
      usedPages.deleted(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
      ask(Operation.SYNC_DIRECTORY, directory);
      disk.syncDirectory(directory);
    }

    @Override
    public long capacityBytes(Path directory) {
      return disk.capacityBytes(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
      long left = diskBytes == Long.MAX_VALUE ? diskBytes : diskBytes - usedPages.bytes();
      return full ? 0 : Math.max(0, Math.min(left, disk.usableBytes(directory)));
    }

    @Override
    public Closeable lock(Path file) throws IOException {
      return disk.lock(file);
    }
  }

  private final class HookedFile implements Disk.DiskFile {
    private final Path path;
    private final Disk.DiskFile file;

    HookedFile(Path path, Disk.DiskFile file) {
      this.path = path;
      this.file = file;
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      ask(Operation.READ, path);
      int bytes = file.read(into, position);
      readBytes.addAndGet(Math.max(0, bytes));
      return bytes;
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      ask(Operation.WRITE, path);
      usedPages.written(path, position, from.remaining());
      file.write(from, position);
    }

    @Override
    public void force() throws IOException {
      ask(Operation.FORCE, path);
      file.force();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
