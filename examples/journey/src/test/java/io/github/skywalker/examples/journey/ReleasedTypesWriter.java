package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Writes the test data for {@link ReleasedTypesTest} and {@link ReleasedJoinedTest}: a backup and a
 * data directory with all data types, and a {@link KeyDump} of each. The server runs as a process
 * and is used through its client port, so that {@code .ci/released-data} can run this program with
 * a released version.
 *
 * <p>The keys are written in three rounds, and each round also changes the keys of the earlier
 * ones:
 *
 * <ol>
 *   <li>The first round is in the backup and in the checkpoints. Its log is deleted.
 *   <li>The second round is in the log and in the databases.
 *   <li>The third round is only in the log, because the server is killed.
 * </ol>
 *
 * <p>From format 6 on, each round has scripts whose effects depend on the note with the memory of
 * scripts.
 *
 * <p>If {@link #DATA} already holds a directory of version 0.1.0, its upgrade is finalized first.
 * That cluster has no hash slots.
 *
 * <p>With the option {@code --join}, the server founds a managed cluster with one group. The slots
 * move to two groups before the backup, and to {@link #JOINED_GROUPS} after the second round.
 */
final class ReleasedTypesWriter {

  static final String DATA = "data";
  static final String BACKUP = "backup";

  /** A script that each round loads with its number appended, and the test calls by its hash. */
  static final String SCRIPT = "return redis.call('GET', KEYS[1]) .. ' and script ' .. ";

  private static final int JOINED_GROUPS = 3;

  /** The value of {@code maxmemory-policy} in the releases that have settings. */
  static final String POLICY = "allkeys-lru";

  private static final String JOIN_ADDRESS = "127.0.0.1:27212";
  private static final int CLIENT_PORT = 28_211;
  private static final String SERVERS = "127.0.0.1:" + CLIENT_PORT;
  private static final String IN_THE_YEAR_2200 = "7258118400000";

  /** Stores the results of calls whose order or random choice every version must repeat. */
  private static final String SCRIPT_THAT_DEPENDS_ON_ORDER =
      """
      local kind = redis.call('TYPE', KEYS[1]).ok
      local found
      if kind == 'set' then
        found = {redis.call('SMEMBERS', KEYS[1])[2], redis.call('SRANDMEMBER', KEYS[1]),
                 redis.call('SPOP', KEYS[1]), redis.call('SSCAN', KEYS[1], 0)[2][1]}
      elseif kind == 'hash' then
        found = {redis.call('HKEYS', KEYS[1])[2], redis.call('HRANDFIELD', KEYS[1]),
                 redis.call('HSCAN', KEYS[1], 0)[2][1]}
      else
        found = {redis.call('ZRANDMEMBER', KEYS[1]), redis.call('ZSCAN', KEYS[1], 0)[2][1]}
      end
      local text = table.concat(found, ',') .. math.random(1000) .. redis.call('TIME')[1]
      if kind == 'set' then return redis.call('SADD', KEYS[1], text) end
      if kind == 'hash' then return redis.call('HSET', KEYS[1], text, 1) end
      return redis.call('ZADD', KEYS[1], 1, text)
      """;

  /** Needs more than the 64 MiB that a script has in a group without the note. */
  private static final String LARGE_SCRIPT =
      "local t = {} for i = 1, 70 do t[i] = ('x'):rep(1e6) end"
          + " return redis.call('INCRBY', KEYS[1], #t)";

  /** Reaches a limit after a write. Only a group with the note undoes that write. */
  static final String UNDONE_SCRIPT = "redis.call('INCR', KEYS[1]) return ('x'):rep(2^30)";

  private final RedisClient client;
  private final boolean hasSlots;

  private ReleasedTypesWriter(RedisClient client, boolean hasSlots) {
    this.client = client;
    this.hasSlots = hasSlots;
  }

  /** Fills the directory that the first argument names. The second one may be {@code --join}. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    boolean hasSlots = !Files.exists(directory.resolve(DATA));
    boolean joins = List.of(arguments).contains("--join");
    Process server = start(directory, joins);
    try {
      try (RedisClient client = connect(server, hasSlots, joins)) {
        ReleasedTypesWriter writer = new ReleasedTypesWriter(client, hasSlots);
        writer.write(1);
        if (joins) {
          reshard(2);
        }
        String backup = directory.resolve(BACKUP).toString();
        requireSuccess(journey("backup", "--servers", SERVERS, "--to", backup));
        Files.write(dump(directory, BACKUP), KeyDump.of(client));
        writer.write(2);
        if (joins) {
          reshard(JOINED_GROUPS);
        }
      }
      server.getOutputStream().close(); // The server stops at the end of its input.
      requireSuccess(server);
      server = start(directory, joins);
      try (RedisClient client = connect(server, hasSlots, joins)) {
        new ReleasedTypesWriter(client, hasSlots).write(3);
        Files.write(dump(directory, DATA), KeyDump.of(client));
      }
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  /** Returns the file that describes {@link #DATA} or {@link #BACKUP}. */
  static Path dump(Path directory, String part) {
    return directory.resolve(part + ".txt");
  }

  private static void reshard(int groups) throws IOException, InterruptedException {
    requireSuccess(journey("reshard", "--groups", "" + groups, "--servers", SERVERS));
  }

  private static Process start(Path directory, boolean joins) throws IOException {
    List<String> words = new ArrayList<>(List.of("server"));
    if (joins) {
      words.addAll(List.of("--join", JOIN_ADDRESS, "--address", JOIN_ADDRESS));
    } else {
      words.addAll(List.of("--id", "1", "--members", ReleasedStoreWriter.MEMBER));
      words.addAll(List.of("--groups", "" + ReleasedStoreWriter.GROUPS));
    }
    words.addAll(List.of("--data", directory.resolve(DATA).toString()));
    words.addAll(List.of("--client-port", "" + CLIENT_PORT));
    words.addAll(List.of("--kept-instances", "0", "--stop-at-end-of-input"));
    return journey(words.toArray(String[]::new));
  }

  /** Starts journey from the class path of this program. */
  private static Process journey(String... words) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(words));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static void requireSuccess(Process process) throws IOException, InterruptedException {
    if (process.waitFor() != 0) {
      throw new IOException("journey ended with " + process.exitValue());
    }
  }

  /** Connects, and waits until all commands are available. */
  private static RedisClient connect(Process server, boolean hasSlots, boolean joins)
      throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), CLIENT_PORT);
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (true) {
      try (RedisClient probe = RedisClient.connect(address, 30_000)) {
        if (!joins) {
          KeyDump.call(probe, "JOURNEY", "FINALIZE");
        }
        KeyDump.call(probe, "EXISTS", "any");
        KeyDump.call(probe, "DBSIZE");
        if (hasSlots) {
          KeyDump.call(probe, "CLUSTER", "SLOTS");
        }
        return RedisClient.connect(address, 30_000);
      } catch (IOException notYet) {
        if (!server.isAlive() || System.nanoTime() - end > 0) {
          throw notYet;
        }
        Thread.sleep(20);
      }
    }
  }

  private void write(int round) throws IOException, InterruptedException {
    // A hash tag keeps keys in one slot. Tag 1 is in the second group, the others in the first.
    String prefix = "{" + round + "}";
    createStrings(prefix);
    createCollections(prefix, round == 1 ? 1200 : 200);
    if (round == 1) {
      createCollections("{b}", 200);
    }
    changeCollections("{b}", "round " + round);
    for (int each = 1; each <= round; each++) {
      changeStrings("{" + each + "}", "round " + round);
      changeCollections("{" + each + "}", "round " + round);
    }
    if (hasSlots) {
      combine(prefix);
    }
    if (newestFormat() >= 3) {
      changeStream(prefix + "stream", round);
      changeStream("{b}stream", round);
      call("CONFIG", "SET", "maxmemory-policy", POLICY);
    }
    if (newestFormat() >= 6) {
      runScriptsAtTheLimits(scriptKey(round));
    }
    for (int i = 0; i < 30; i++) {
      call("SET", "plain " + round + " " + i, "value " + i);
      call("HSET", "object " + i, "round " + round, "value " + i);
    }
    call("SCRIPT", "LOAD", SCRIPT + round);
  }

  private int newestFormat() throws IOException {
    String formats = KeyDump.call(client, "JOURNEY", "FORMATS");
    Matcher newest = Pattern.compile(" newest=(\\d+)").matcher(formats);
    if (!newest.find()) {
      throw new IOException("JOURNEY FORMATS was answered with " + formats);
    }
    return Integer.parseInt(newest.group(1));
  }

  /** Returns the key of {@link #LARGE_SCRIPT} and {@link #UNDONE_SCRIPT} in a round. */
  static String scriptKey(int round) {
    return "{" + round + "}limits of scripts";
  }

  /** A new group gets its note after a moment. The large script fails until then. */
  private void runScriptsAtTheLimits(String key) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (KeyDump.send(client, "EVAL", LARGE_SCRIPT, "1", key) instanceof Answer.Failure failure) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("The large script was answered with " + failure.text());
      }
      Thread.sleep(200);
    }
    String reply = KeyDump.text(KeyDump.send(client, "EVAL", UNDONE_SCRIPT, "1", key));
    if (!reply.contains("The script had no effect")) {
      throw new IOException("The script beyond the limit was answered with " + reply);
    }
  }

  /** Adds entries and a consumer group, with acknowledged, pending, claimed and deleted entries. */
  private void changeStream(String key, int round) throws IOException {
    String group = "group " + round;
    call("XGROUP", "CREATE", key, group, "$", "MKSTREAM");
    for (int i = 1; i <= 150; i++) {
      call("XADD", key, round + "-" + i, "field", "value " + i);
    }
    call("XREADGROUP", "GROUP", group, "anna", "COUNT", "10", "STREAMS", key, ">");
    call("XACK", key, group, round + "-1");
    call("XCLAIM", key, group, "bert", "0", round + "-2");
    call("XDEL", key, round + "-3", round + "-100");
  }

  private void createStrings(String prefix) throws IOException {
    call("SET", prefix + "string", "text");
    call("SET", prefix + "empty", "");
    call("SET", prefix + "\0\r\n\u00ff", "\u00ff\0 bytes that are no text");
    call("SET", prefix + "long key ".repeat(5000), "a long key");
    call("SET", prefix + "long", "a long value ".repeat(20_000));
    call("INCRBY", prefix + "counter", "-9000000000");
    call("INCRBYFLOAT", prefix + "float", "0.1");
    call("SETBIT", prefix + "bitmap", "8388607", "1");
    call("BITFIELD", prefix + "bitmap", "SET", "u16", "65530", "43690");
    call("SET", prefix + "expiring", "in the year 2200", "PXAT", IN_THE_YEAR_2200);
    call("SET", prefix + "expired", "for a moment", "PX", "1");
    call("SET", prefix + "deleted", "gone");
    call("DEL", prefix + "deleted");
    call("APPEND", "", "the empty key ");
  }

  private void createCollections(String prefix, int largeCount) throws IOException {
    String longMember = "a long member ".repeat(5000);
    for (String size : List.of("small", "large")) {
      int count = size.equals("small") ? 12 : largeCount;
      String name = prefix + size;
      fill("HSET", name + " hash", count, i -> List.of("field " + i, "value " + i));
      fill("RPUSH", name + " list", count, i -> List.of("element " + i % 500));
      fill("SADD", name + " set", count, i -> List.of(i % 2 == 0 ? "member " + i : "" + i));
      fill("ZADD", name + " zset", count, i -> List.of("" + (i % 37 - 5) / 4.0, "member " + i));
    }
    call("HSET", prefix + "odd hash", "", "", "\0\u00ff", "\0", longMember, longMember);
    call("RPUSH", prefix + "odd list", "", "\0\u00ff", longMember, "");
    call("SADD", prefix + "odd set", "", "\0", "\0\0", "\u00ff", longMember, longMember + "s");
    call("ZADD", prefix + "odd zset", "-inf", "", "inf", "\0", "-0", "\u00ff", "1e300", longMember);
    call("SADD", prefix + "long key of a set ".repeat(100), "a", "b");
    for (String type : List.of("hash", "list", "set", "zset")) {
      call(
          "PEXPIREAT",
          prefix + (type.endsWith("set") ? "large " : "small ") + type,
          IN_THE_YEAR_2200);
    }
    // The elements of the deleted hash must not appear in the set that takes its place.
    fill("HSET", prefix + "replaced", 300, i -> List.of("field " + i, "value"));
    call("DEL", prefix + "replaced");
    call("SADD", prefix + "replaced", "the only member");
  }

  private void changeStrings(String prefix, String text) throws IOException {
    call("APPEND", prefix + "string", text);
    call("SETRANGE", prefix + "long", "100000", text);
    call("INCR", prefix + "counter");
    call("INCRBYFLOAT", prefix + "float", "0.2");
    call("BITFIELD", prefix + "bitmap", "INCRBY", "u8", "4000000", "3");
    call("WATCH", prefix + "counter");
    call("MULTI");
    call("INCRBY", prefix + "counter", "100");
    call("DECR", prefix + "counter");
    call("EXEC");
  }

  private void changeCollections(String prefix, String text) throws IOException {
    for (String size : List.of("small", "large")) {
      String name = prefix + size;
      call("HSET", name + " hash", "field 1", text, text, "new");
      call("HDEL", name + " hash", "field 2");
      call("HINCRBY", name + " hash", "count", "7");
      call("LPUSH", name + " list", text);
      call("LINSERT", name + " list", "BEFORE", "element 5", text);
      call("LREM", name + " list", "1", "element 3");
      call("LSET", name + " list", "2", text);
      call("RPOP", name + " list");
      call("SADD", name + " set", text, text + " again");
      call("SPOP", name + " set");
      call("SPOP", name + " set", "2");
      call("ZINCRBY", name + " zset", "2.5", "member 4");
      call("ZPOPMIN", name + " zset");
      call("ZREMRANGEBYRANK", name + " zset", "3", "4");
      for (String type : List.of(" set", " hash", " zset")) {
        call("EVAL", SCRIPT_THAT_DEPENDS_ON_ORDER, "1", name + type);
      }
    }
  }

  /** Sends commands with several keys, which must be in one group. */
  private void combine(String prefix) throws IOException {
    call("SINTERSTORE", prefix + "intersection", prefix + "small set", prefix + "large set");
    call("ZUNIONSTORE", prefix + "union", "2", prefix + "small zset", prefix + "small set");
    call("SORT", prefix + "small set", "BY", "nosort", "STORE", prefix + "unsorted");
    call("BITOP", "NOT", prefix + "inverted", prefix + "string");
    call("COPY", prefix + "small hash", prefix + "copy");
    call("RENAME", prefix + "copy", prefix + "renamed");
    call("LMOVE", prefix + "large list", prefix + "moved", "LEFT", "RIGHT");
  }

  private void fill(String command, String key, int count, IntFunction<List<String>> element)
      throws IOException {
    List<String> words = new ArrayList<>(List.of(command, key));
    IntStream.range(0, count).mapToObj(element).forEach(words::addAll);
    call(words.toArray(String[]::new));
  }

  private void call(String... words) throws IOException {
    KeyDump.call(client, words);
  }
}
