package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Shops.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Splits of shards whose messages go on without any caller. Rules Z1, O17. */
@VirtualTime
final class SplitOfSendersTest {
  private static final String MAIL = "mail";
  private static final List<String> KEYS = List.of("a", "b", "c", "d");

  /** Begins a chain of messages, in which each reply sends the next one. */
  record Begin(String key, String to) implements Command<Void> {}

  record Stop(String key) implements Command<Void> {}

  record Link(String key, String from, int number) implements Command<Void> {}

  record Post(String key) implements Command<Void> {}

  record Letter(String key) implements Command<Void> {}

  record Read(String key, String counter) implements Query<Integer> {}

  record Counter(String key, String name) {}

  private static final Service SERVICE =
      Service.of(Begin.class, Stop.class, Link.class, Post.class, Letter.class, Read.class)
          .withKey("key");

  private static final class Chains extends TableMachine {
    final Table<Counter, Integer> counters = table("counters", Counter.class, Integer.class);
    final Messages<Link> links = messages(Link.class, (link, _) -> replied(link));
    final Messages<Letter> letters = messages(MAIL, SERVICE, Letter.class, (_, _) -> {});

    Chains() {
      super(SERVICE);
      onVoidCommand(
          Begin.class,
          begin -> {
            send(begin.key, begin.to);
            send(begin.key, begin.to); // Two at a time, so that they could overtake each other.
          });
      onVoidCommand(Stop.class, stop -> count(stop.key, "stopped"));
      onVoidCommand(Link.class, link -> requireNext(link.key, "received", link.number));
      onVoidCommand(Post.class, post -> letters.send(new Letter(post.key)));
      onVoidCommand(Letter.class, letter -> count(letter.key, "letters"));
      onQuery(Read.class, read -> counters.get(new Counter(read.key, read.counter)).orElse(0));
    }

    private void send(String from, String to) {
      links.send(new Link(to, from, count(from, "sent")));
    }

    private void replied(Link link) {
      requireNext(link.from, "replied", link.number);
      if (!counters.contains(new Counter(link.from, "stopped"))) {
        send(link.from, link.key);
      }
    }

    private void requireNext(String key, String counter, int number) {
      if (count(key, counter) != number) {
        count(key, "faults");
      }
    }

    private int count(String key, String name) {
      Counter counter = new Counter(key, name);
      int next = counters.get(counter).orElse(0) + 1;
      counters.put(counter, next);
      return next;
    }
  }

  @TempDir Path directory;
  private Shops shops;
  private ServiceShards chains;
  private Catalog catalog;

  private void start() throws IOException {
    shops = new Shops(directory, false);
    shops.startThree(Chains::new);
    shops.cluster.node(1).shards(NAME).create(NAME, 1, 3).join();
    use(1);
  }

  private void use(int place) {
    chains = SERVICE.on(shops.cluster.node(place).shards(NAME));
    catalog = shops.cluster.catalog(place);
  }

  @AfterEach
  void stop() {
    shops.close();
  }

  private static String targetOf(String key) {
    return KEYS.get((KEYS.indexOf(key) + 1) % KEYS.size());
  }

  private int read(String key, String counter) {
    return chains.query(new Read(key, counter)).join();
  }

  private void beginChains() {
    KEYS.forEach(key -> chains.call(new Begin(key, targetOf(key))).join());
  }

  private void assertChainsGoOn() {
    for (String key : KEYS) {
      int before = read(key, "replied");
      Wait.seconds(1).until(() -> read(key, "replied") > before + 2);
    }
  }

  private void assertEachLinkHasArrivedOnce() {
    KEYS.forEach(key -> chains.call(new Stop(key)).join());
    for (String key : KEYS) {
      int sent = read(key, "sent");
      Wait.seconds(5).until(() -> read(key, "replied") == sent);
      assertEquals(sent, read(targetOf(key), "received"));
    }
    KEYS.forEach(key -> assertEquals(0, read(key, "faults")));
  }

  @Test
  void theChildrenContinueChainsOfMessages() throws IOException {
    start();
    beginChains();
    for (int count : List.of(2, 4)) {
      CompletableFuture<Integer> done = catalog.splitShards(NAME);
      Wait.seconds(1).until(done::isDone);
      assertEquals(count, done.join());
      assertChainsGoOn();
    }
    assertEachLinkHasArrivedOnce();
  }

  @Tag("extended")
  @Test
  void aHoldThatEndsWithoutASealSendsItsMessages() throws IOException {
    start();
    int mail = shops.cluster.node(1).group(MAIL).create(NAME, 1).join();
    Wait.seconds(5).until(() -> placeOf(mail) >= 0);
    int place = placeOf(mail);
    use((place + 1) % 3);
    shops.cluster.stop(place);
    VirtualBed.pass(Duration.ofSeconds(3));
    chains.call(new Post("a")).join();
    beginChains();

    catalog.beginSplit(NAME, 2).join();
    Wait.seconds(1)
        .until(() -> {
          int before = read("a", "replied");
          VirtualBed.pass(Duration.ofMillis(100));
          return read("a", "replied") == before;
        });
    assertChainsGoOn();
    assertEachLinkHasArrivedOnce();
    assertEquals(1, catalog.shardsOf(NAME).size());

    shops.start(place, Chains::new);
    Wait.slowly(30, "the split").until(() -> catalog.shardsOf(NAME).size() == 2);
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 5, 10, 15, 20})
  void aDeletionDuringASplitDropsNoMessage(int millis) throws IOException {
    start();
    shops.cluster.node(1).shards(MAIL).create(NAME, 1, 3).join();
    chains.call(new Post("a")).join();
    AtomicInteger acknowledged = new AtomicInteger(1);

    catalog.beginSplit(NAME, 2).join();
    VirtualBed.pass(Duration.ofMillis(millis));
    CompletableFuture<Void> deleted = catalog.deleteShards(NAME);
    for (int i = 0; i < 100 && !deleted.isDone(); i++) {
      var _ = chains.call(new Post("a")).thenRun(acknowledged::incrementAndGet);
      VirtualBed.pass(Duration.ofMillis(1));
    }
    deleted.join();

    VirtualBed.pass(Duration.ofSeconds(1));
    ServiceShards mail = SERVICE.on(shops.cluster.node(1).shards(MAIL));
    int letters = mail.query(new Read("a", "letters")).join();
    assertTrue(letters >= acknowledged.get(), letters + " of " + acknowledged + " have arrived");
  }

  private int placeOf(int group) {
    for (int place = 0; place < 3; place++) {
      if (shops.cluster.node(place).replica(group).isPresent()) {
        return place;
      }
    }
    return -1;
  }
}
