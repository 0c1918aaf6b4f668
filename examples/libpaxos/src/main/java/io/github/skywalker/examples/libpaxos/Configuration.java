package io.github.skywalker.examples.libpaxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TextFile;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.Printable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The content of a {@code paxos.conf}. */
final class Configuration {

  /** The amount of log messages. */
  enum Verbosity {
    QUIET,
    ERROR,
    INFO,
    DEBUG
  }

  /** The highest id in the file. A member's node id is one higher, because node ids begin at 1. */
  static final int MAX_ID = 999;

  static final String DEFAULT_CLUSTER_NAME = "libpaxos";

  /** The members of the group, by their id in the file. */
  final NavigableMap<Integer, Member> acceptors = new TreeMap<>();

  /** The addresses on which proposers listen for clients, by their id in the file. */
  final NavigableMap<Integer, InetSocketAddress> proposers = new TreeMap<>();

  /** The ids that are both acceptor and proposer. */
  final Set<Integer> replicas = new TreeSet<>();

  final Set<String> keysWithoutEffect = new LinkedHashSet<>();
  Verbosity verbosity = Verbosity.INFO;
  boolean tcpNoDelay = true;
  boolean learnerCatchUp = true;
  Duration proposerTimeout = Duration.ofSeconds(1);
  boolean durable;
  boolean trashFiles;
  boolean trustsNetwork;
  Optional<String> clusterName = Optional.empty();

  /** Whether empty members found the group by themselves; empty for only on loopback. */
  Optional<Boolean> mayFound = Optional.empty();

  Path directory = Path.of(System.getProperty("java.io.tmpdir"), "acceptor");

  private final Set<InetSocketAddress> usedAddresses = new HashSet<>();

  private Configuration() {}

  /** Reads a file. The message of an {@link IllegalArgumentException} names the invalid line. */
  static Configuration read(Path file) throws IOException {
    Configuration configuration = new Configuration();
    List<String> lines = TextFile.read(file).lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String[] words = lines.get(i).replaceFirst("(^|\\h)#.*", "").strip().split("\\h+", 2);
      try {
        if (words.length > 1 || !words[0].isEmpty()) {
          configuration.set(words[0].toLowerCase(Locale.ROOT), words.length > 1 ? words[1] : "");
        }
      } catch (IllegalArgumentException invalid) {
        String problem = Printable.show(String.valueOf(invalid.getMessage()).getBytes(UTF_8));
        throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + problem, invalid);
      }
    }
    if (configuration.acceptors.isEmpty()) {
      throw new IllegalArgumentException(
          file + " has no replica or acceptor. Add a line like: replica 0 127.0.0.1 8800");
    }
    return configuration;
  }

  /** Refuses to listen beyond loopback without the choices for that. The ports have no TLS. */
  void requireChoicesFor(String host) {
    require(
        (trustsNetwork && clusterName.isPresent())
            || Addresses.isLoopback(new InetSocketAddress(host, 0)),
        "Other computers may reach "
            + host
            + ", and every program there could submit and read values. If you trust them all, add"
            + " the lines \"trusted-network yes\" and \"cluster-name NAME\". A group that was"
            + " founded without a name has the name "
            + DEFAULT_CLUSTER_NAME
            + ".");
  }

  /** Returns the directory of a member. */
  Path directoryOf(int id) {
    return directory.resolve("acceptor-" + id);
  }

  private void set(String key, String value) {
    switch (key) {
      case "replica", "r" -> addProcess(value, true, true);
      case "acceptor", "a" -> addProcess(value, true, false);
      case "proposer", "p" -> addProcess(value, false, true);
      case "verbosity" ->
          verbosity =
              Verbosity.valueOf(
                  oneOf(key, value, "quiet", "error", "info", "debug").toUpperCase(Locale.ROOT));
      case "tcp-nodelay" -> tcpNoDelay = isYes(key, value);
      case "learner-catch-up" -> learnerCatchUp = isYes(key, value);
      case "proposer-timeout" -> proposerTimeout = Duration.ofSeconds(number(key, value, 1, 60));
      case "storage-backend" -> durable = oneOf(key, value, "memory", "lmdb").equals("lmdb");
      case "acceptor-trash-files" -> trashFiles = isYes(key, value);
      case "trusted-network" -> trustsNetwork = isYes(key, value);
      case "may-found" -> mayFound = Optional.of(isYes(key, value));
      case "cluster-name" -> {
        require(!value.isEmpty() && value.length() <= 128, key + " needs 1 to 128 characters");
        clusterName = Optional.of(value);
      }
      case "lmdb-env-path" -> directory = path(value);
      case "proposer-preexec-window", "lmdb-sync", "lmdb-mapsize" -> keysWithoutEffect.add(key);
      default ->
          throw new IllegalArgumentException(
              "unknown key \"" + key + "\"; the README lists the keys");
    }
  }

  private void addProcess(String value, boolean accepts, boolean proposes) {
    String[] words = value.split("\\h+", 0);
    require(
        words.length == 3,
        "expected ID IP PORT, for example 0 127.0.0.1 8800; got \"" + value + '"');
    int id = number("the id", words[0], 0, MAX_ID);
    int port =
        number("the port", words[2], 1, 65_535 - (accepts ? Addresses.CLIENT_PORT_OFFSET : 0));
    Member member = Member.parse((id + 1) + "=" + words[1] + ":" + port);
    InetSocketAddress address = InetSocketAddress.createUnresolved(member.host(), port);
    if (accepts) {
      require(acceptors.put(id, member) == null, "there is already an acceptor " + id);
      reserve(clientAddress(member));
    }
    if (proposes) {
      require(
          proposers.put(id, accepts ? clientAddress(member) : address) == null,
          "there is already a proposer " + id);
    }
    if (accepts && proposes) {
      replicas.add(id);
    }
    reserve(address);
  }

  private void reserve(InetSocketAddress address) {
    require(
        usedAddresses.add(address),
        Addresses.show(address)
            + " is used twice; replicas and acceptors use their port and the one that is 1000"
            + " higher");
  }

  /** Returns the address on which a member receives the values of clients. */
  static InetSocketAddress clientAddress(Member member) {
    return InetSocketAddress.createUnresolved(
        member.host(), member.port() + Addresses.CLIENT_PORT_OFFSET);
  }

  private static Path path(String value) {
    String text = value.replaceFirst("^\"(.*)\"$", "$1");
    require(!text.isEmpty(), "lmdb-env-path needs a directory");
    return Path.of(
        text.startsWith("~/") ? System.getProperty("user.home") + text.substring(1) : text);
  }

  private static boolean isYes(String key, String value) {
    return oneOf(key, value, "yes", "no").equals("yes");
  }

  private static String oneOf(String key, String value, String... allowed) {
    String word = value.toLowerCase(Locale.ROOT);
    require(
        List.of(allowed).contains(word),
        key + " must be one of " + String.join(", ", allowed) + "; got \"" + value + '"');
    return word;
  }

  static int number(String name, String value, int least, int most) {
    int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : -1;
    require(
        number >= least && number <= most,
        name + " must be a number from " + least + " to " + most + "; got \"" + value + '"');
    return number;
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
