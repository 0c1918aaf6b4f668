package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * A managed cluster of two full nodes and a witness, whose groups keep journals in RocksDB. It uses
 * only the public API, so it runs with a release or with this build.
 */
final class ReleasedSites implements AutoCloseable {

  enum Site {
    EAST,
    WEST,
    WITNESS
  }

  static final String TYPE = "journal";
  static final String SENDER = "sender";
  static final String TARGET = "target";
  static final String CONSUMER = "reader";

  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());
  private static final int PATIENCE_SECONDS = 60;

  /** Runs before a target executes a message. Thread: apply loop. */
  volatile Consumer<String> beforeMessage = message -> {};

  private final RocksEngine engine = RocksEngine.builder().build();
  private final Map<Site, Node> nodes = new EnumMap<>(Site.class);
  private final Path directory;
  private final Map<Site, String> addresses = new EnumMap<>(Site.class);

  /** Takes a port for each site. */
  ReleasedSites(Path directory, IntSupplier ports) throws IOException {
    this.directory = directory;
    for (Site site : Site.values()) {
      addresses.put(site, "127.0.0.1:" + ports.getAsInt());
    }
  }

  /**
   * Appends a line for each command, message and reply, and emits it. The command {@code send TEXT}
   * also sends the text to the target, and {@code forget} first deletes the lines 2 to 9.
   */
  private final class Journal extends RocksMachine<String, String, String> {
    private static final byte[] COUNT = Longs.toByteArray(0);

    Journal(RocksDatabase database) {
      super(database, CODECS);
    }

    /** The events must not expire, however old the test data becomes. */
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT.withKeptTime(Duration.ofDays(36_500)));
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      if (execution.sender().isPresent()) {
        beforeMessage.accept(command);
        return append(command + " from " + execution.sender().get(), state, execution);
      }
      if (command.equals("forget")) {
        state.deleteRange(Longs.toByteArray(2), Longs.toByteArray(10));
      } else if (command.startsWith("send ")
          && !execution.effects().send(TARGET, CODECS.command(command.substring(5)))) {
        throw new IllegalStateException("The backlog is full");
      }
      return append(command, state, execution);
    }

    @Override
    protected void replied(MessageReply reply, KeyValueStore state, Execution execution)
        throws IOException {
      append(reply.outcome() + " " + CODECS.result(reply.output()), state, execution);
    }

    private String append(String line, KeyValueStore state, Execution execution) {
      byte[] count = state.get(COUNT);
      byte[] key = Longs.toByteArray(count == null ? 1 : Longs.fromByteArray(count) + 1);
      state.put(COUNT, key);
      state.put(key, line.getBytes(UTF_8));
      execution.effects().emit(key, line.getBytes(UTF_8));
      return line;
    }

    @Override
    protected String answer(String ignored, KeyValueReader state) {
      return state.range(Longs.toByteArray(1), null, 10_000).stream()
          .map(row -> new String(row.value(), UTF_8))
          .collect(Collectors.joining("\n"));
    }
  }

  Path data(Site site) {
    return directory.resolve(site.name());
  }

  String address(Site site) {
    return addresses.get(site);
  }

  /** Starts nodes, and waits until they are ready. */
  void start(Site... sites) throws Exception {
    for (Site site : sites) {
      ManagedOptions.Builder managed =
          ManagedOptions.builder()
              .address(address(site))
              .zone(site.name())
              .join(addresses.values().toArray(String[]::new))
              .foundingDelay(Duration.ofMillis(300));
      if (site != Site.WITNESS) {
        managed.groupType(
            TYPE, new RocksGroupType(engine, data(site).resolve("journals"), this::configure));
      }
      NodeOptions options =
          NodeOptions.builder()
              .managed(managed.build())
              .witness(site == Site.WITNESS)
              .dataDirectory(data(site))
              .lease(Duration.ofSeconds(1))
              .segmentBytes(4 << 20)
              .diskReserveBytes(0)
              .build();
      nodes.put(site, PaxosNode.start(options));
    }
    for (Site site : sites) {
      get(node(site).ready());
    }
  }

  private void configure(GroupOptions.Builder group, RocksDatabase database) {
    group
        .machine(new Journal(database))
        .maxValueBytes(256 << 10)
        .maxProposalBytes(128 << 10)
        .maxElectionDelay(Duration.ofMillis(100));
  }

  void stop(Site... sites) {
    for (Site site : sites) {
      nodes.remove(site).close();
    }
  }

  Node node(Site site) {
    return nodes.get(site);
  }

  Catalog catalog(Site site) {
    return node(site).control().catalog();
  }

  int id(Site site, String group) throws Exception {
    return get(catalog(site).findGroup(group));
  }

  /** Returns when the sender has executed a command. */
  void propose(Site site, String command) throws Exception {
    ProposeOptions patient =
        ProposeOptions.DEFAULT.withTimeout(Duration.ofSeconds(PATIENCE_SECONDS));
    CODECS.result(get(node(site).propose(id(site, SENDER), CODECS.command(command), patient)));
  }

  /** Returns the lines of a group: those of the site's own replica, if it has one. */
  List<String> journal(Site site, String group) throws Exception {
    byte[] answer =
        get(node(site).query(id(site, group), CODECS.query(""), ReadConsistency.LINEARIZABLE));
    return CODECS.result(answer).lines().toList();
  }

  GroupFeed feed(Site site) {
    return node(site).feeds().group(SENDER);
  }

  /** Returns the number of the sender's messages that have no reply. */
  int backlog(Site site) throws Exception {
    return get(feed(site).status()).unanswered().getOrDefault(TARGET, 0);
  }

  /** Describes the sender's events after the position of the consumer, up to the newest one. */
  List<String> unreadEvents(Site site) throws Exception {
    return events(site, feed(site).forConsumer(CONSUMER));
  }

  /** Describes the events of a subscription to the sender, up to the newest one. */
  List<String> events(Site site, Feed source) throws Exception {
    FeedStatus status = get(feed(site).status());
    BlockingQueue<FeedEvent> events = new LinkedBlockingQueue<>();
    List<String> lines = new ArrayList<>();
    FeedSubscription subscription = source.listen(events::add);
    try (subscription) {
      FeedEvent event;
      do {
        event = events.poll(PATIENCE_SECONDS, SECONDS);
        if (event == null) {
          throw new IllegalStateException("No event after " + lines + ": " + subscription.ended());
        }
        lines.add(
            event.position()
                + " "
                + Longs.fromByteArray(event.key())
                + " "
                + new String(event.value(), UTF_8));
      } while (!event.position().equals(status.newest()));
    }
    return lines;
  }

  static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(PATIENCE_SECONDS, SECONDS);
  }

  @Override
  public void close() {
    engine.beginStop();
    nodes.values().parallelStream().forEach(Node::close);
    engine.close();
  }
}
