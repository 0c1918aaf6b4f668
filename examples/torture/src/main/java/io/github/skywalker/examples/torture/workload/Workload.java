package io.github.skywalker.examples.torture.workload;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.node.NodeSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * The clients, which read, write, compare-and-set and append on all nodes, and record all calls and
 * answers.
 *
 * <p>A write on an isolated node can block its client for a long time. Therefore each founding
 * member has an additional client that only reads, and never changes to another node. That client
 * detects stale reads on an isolated node.
 */
public final class Workload {

  private static final int MAX_PAUSE_MILLIS = 24;

  /** A managed cluster has more processes, which share the processors. */
  private static final int MAX_MANAGED_PAUSE_MILLIS = 120;

  /**
   * The number of operations after which a client switches between its own node and random nodes.
   * Also the maximum number of operations on one connection.
   */
  private static final int OPERATIONS_PER_NODE = 200;

  private final Cluster cluster;
  private final RunSettings settings;
  private final History history;
  private final Keys keys;
  private final Activities activities;
  private final AtomicInteger processes = new AtomicInteger();
  private final AtomicInteger words = new AtomicInteger();
  private final Map<String, String> lastSeen = new ConcurrentHashMap<>();
  private volatile boolean heavy;

  /** This counter and the next two count the operations by outcome. */
  public final LongAdder ok = new LongAdder();

  public final LongAdder refused = new LongAdder();
  public final LongAdder unknown = new LongAdder();

  public Workload(
      Cluster cluster, RunSettings settings, History history, Keys keys, Results results) {
    this.activities = new Activities(cluster.incidents, results);
    this.cluster = cluster;
    this.settings = settings;
    this.history = history;
    this.keys = keys;
  }

  /** Starts the clients, and the activities of the service. */
  public void start(List<Background.Activity> background) {
    for (int client = 0; client < settings.clients() + settings.nodes(); client++) {
      Random random = new Random(settings.seed() * 1000 + client);
      Client each = new Client(client, client >= settings.clients(), random);
      activities.start("client-" + client, each::run);
    }
    for (int i = 0; i < background.size(); i++) {
      activities.start("background-" + i, background.get(i));
    }
  }

  /** Sets whether many values are large, which fills the logs quickly. */
  public void setHeavy(boolean large) {
    heavy = large;
  }

  /** Stops the clients, and waits for the last answers. */
  public void stop() throws InterruptedException {
    activities.stop();
  }

  /** One client, which runs on its own thread and sends one command at a time. */
  private final class Client {
    private final int number;
    private final boolean onlyReads;
    private final Random random;
    private int process = processes.incrementAndGet();
    private int asked;

    Client(int number, boolean onlyReads, Random random) {
      this.number = number;
      this.onlyReads = onlyReads;
      this.random = random;
    }

    void run() throws IOException, InterruptedException {
      try (Connection connection =
          cluster.service.connect(choose(cluster.nodes()), answerMillis())) {
        sendCommands(connection);
      }
    }

    /**
     * The time limit for an answer. It is longer than the node needs to report an unknown outcome.
     */
    private int answerMillis() {
      return 6 * settings.leaseMillis() + 2000;
    }

    private int choose(SortedSet<Integer> nodes) {
      List<Integer> all = List.copyOf(nodes);
      boolean usesOwnNode = onlyReads || asked / OPERATIONS_PER_NODE % 2 == 0;
      return all.get((usesOwnNode ? number : random.nextInt(all.size())) % all.size());
    }

    private void sendCommands(Connection connection) throws IOException, InterruptedException {
      boolean isManaged = settings.service().kind().isManaged();
      int rounds = 1 + random.nextInt(OPERATIONS_PER_NODE);
      for (int i = 0; i < rounds; i++) {
        asked++;
        Keys.Key key = keys.any(random);
        boolean known = execute(connection, key, command(key));
        Thread.sleep(random.nextInt(isManaged ? MAX_MANAGED_PAUSE_MILLIS : MAX_PAUSE_MILLIS));
        if (!known) {
          return; // Try another node.
        }
      }
    }

    private Command command(Keys.Key key) {
      int draw = random.nextInt(100);
      if (onlyReads || draw < 40) {
        return new Command(OperationKind.READ, key.name(), "", "", 0);
      }
      String word = "w" + words.incrementAndGet();
      if (key.onlyAppends() || draw < 48) {
        return padded(OperationKind.APPEND, key, word, "");
      }
      if (draw < 75) {
        return padded(OperationKind.WRITE, key, word, "");
      }
      return padded(OperationKind.CAS, key, word, lastSeen.getOrDefault(key.name(), ""));
    }

    /**
     * Adds padding to a command. Most commands are small, a few have the maximum size, and one in a
     * thousand is too large.
     */
    private Command padded(OperationKind kind, Keys.Key key, String word, String expected) {
      Command bare = new Command(kind, key.name(), word, expected, 0);
      int room = NodeSettings.MAX_PROPOSAL_BYTES - bare.encode().length;
      int draw = random.nextInt(1000);
      int padding = draw < 1 ? room + 1 : draw < 2 ? room : draw < 4 ? random.nextInt(room) : 0;
      if (heavy && padding == 0) {
        padding = random.nextInt(room / 2);
      }
      return new Command(kind, key.name(), word, expected, padding);
    }

    /** Executes one command. Returns whether its outcome is known. */
    private boolean execute(Connection connection, Keys.Key key, Command command)
        throws IOException {
      Step call =
          new Step(
              process,
              Step.Type.INVOKE,
              command.kind(),
              command.key(),
              command.value(),
              command.expected(),
              System.nanoTime());
      history.add(call);
      NodeAnswer answer;
      try {
        answer = connection.execute(key.group(), command);
      } catch (IOException disconnected) {
        note(call, new NodeAnswer(Step.Type.INFO, ""));
        throw disconnected;
      }
      note(call, answer);
      return answer.type() != Step.Type.INFO;
    }

    /**
     * Records an answer in the history. An unanswered read is recorded as failed, because it has no
     * effect. Any other unanswered operation has an unknown outcome.
     */
    private void note(Step call, NodeAnswer answer) {
      boolean read = call.kind() == OperationKind.READ;
      Step.Type type = read && answer.type() == Step.Type.INFO ? Step.Type.FAIL : answer.type();
      boolean known = type == Step.Type.OK;
      String value = read && known ? answer.text() : call.value();
      history.add(call.answered(type, value, System.nanoTime()));
      if (known && call.kind() != OperationKind.APPEND) {
        lastSeen.put(call.key(), value);
      }
      switch (type) {
        case OK, MISMATCH -> ok.increment();
        case FAIL -> refused.increment();
        case INFO, INVOKE -> {
          unknown.increment();
          process = processes.incrementAndGet();
        }
      }
    }
  }

  /** Reads a key for the final check, and returns its value. */
  public String readLast(Connection connection, Keys.Key key) throws IOException {
    int process = processes.incrementAndGet();
    Step call =
        new Step(
            process, Step.Type.INVOKE, OperationKind.READ, key.name(), "", "", System.nanoTime());
    history.add(call);
    NodeAnswer answer =
        connection.execute(key.group(), new Command(OperationKind.READ, key.name(), "", "", 0));
    if (answer.type() != Step.Type.OK) {
      history.add(call.answered(Step.Type.FAIL, "", System.nanoTime()));
      throw new IOException("the final read of " + key.name() + ": " + answer.text());
    }
    history.add(call.answered(Step.Type.OK, answer.text(), System.nanoTime()));
    return answer.text();
  }
}
