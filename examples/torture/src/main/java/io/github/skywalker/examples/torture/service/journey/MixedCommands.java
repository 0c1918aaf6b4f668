package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.service.Filler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Sends many kinds of commands on a few keys of each type, which it also expires, copies, renames
 * and deletes. No model predicts the results: the digests and the final comparison show whether all
 * replicas have executed them equally.
 */
final class MixedCommands implements Background.Activity {

  private static final int KEYS_OF_A_TYPE = 8;
  private static final int COMMANDS_PER_CONNECTION = 100;
  private static final int PAUSE_MILLIS = 25;

  /** One in so many commands copies a large value. */
  private static final int LARGE_ONE_IN = 100;

  /**
   * The commands. A semicolon separates those of a transaction. A word that begins with {@code $}
   * stands for a key of a type, a short word, a number or a value of up to 8 kB.
   */
  private static final List<String> COMMANDS =
      """
      SET $string $value
      SET $string $value PX $number
      SET $string $word EX 1000000
      MSET $string $word $string $value
      SETRANGE $string $number $word
      SETBIT $string $number 1
      BITOP XOR $string $string $string
      GETDEL $string
      HSET $hash $word $value $word $word $word $word
      HDEL $hash $word $word
      HINCRBYFLOAT $hash sum 0.1
      HRANDFIELD $hash 3 WITHVALUES
      LPUSH $list $word $value
      RPUSH $list $word $word $word
      LINSERT $list BEFORE $word $word
      LREM $list -2 $word
      LMOVE $list $list LEFT RIGHT
      LTRIM $list 1 $number
      RPOP $list 2
      SADD $set $word $word $word $number
      SPOP $set 2
      SMOVE $set $set $word
      SUNIONSTORE $set $set $set
      SDIFFSTORE $set $set $set
      SORT $set ALPHA LIMIT 0 100 STORE $list
      ZADD $zset $number $word $number $word $number $number
      ZINCRBY $zset 0.5 $word
      ZPOPMIN $zset 2
      ZREMRANGEBYSCORE $zset $number $number
      ZUNIONSTORE $zset 2 $zset $set AGGREGATE MAX
      ZRANGESTORE $zset $zset 0 $number
      ZRANK $zset $word
      PEXPIRE $hash $number
      PEXPIRE $zset $number
      PERSIST $string
      DEL $list
      UNLINK $set
      COPY $hash $hash REPLACE
      RENAME $zset $zset
      RENAME $list $list
      HSET $hash $word $word ; RPUSH $list $word ; SADD $set $word ; ZADD $zset $number $word
      DEL $hash ; HSET $hash $word $value ; PEXPIRE $list $number
      EVAL redis.call('ZADD',KEYS[2],math.random(100),redis.call('SPOP',KEYS[1])or'none') 2 $set $zset
      EVAL redis.call('HSET',KEYS[1],'time',cjson.encode(redis.call('TIME'))) 1 $hash
      """
          .lines()
          .toList();

  /** The errors that these commands get in Redis too. */
  private static final Set<String> EXPECTED_ERRORS =
      Set.of("ERR no such key", "ERR source and destination objects are the same");

  private final Clients clients;
  private final HashTags tags;
  private final Random random;
  private final LongAdder executed = new LongAdder();

  MixedCommands(Clients clients, HashTags tags, long seed) {
    this.clients = clients;
    this.tags = tags;
    this.random = new Random(seed);
  }

  @Override
  public void run() throws IOException, InterruptedException {
    try (RedisClient client = clients.any(random)) {
      for (int i = 0; i < COMMANDS_PER_CONNECTION; i++) {
        execute(client, random.nextInt(LARGE_ONE_IN) == 0 ? changeLargeValue() : anyCommand());
        executed.increment();
        Thread.sleep(random.nextInt(2 * PAUSE_MILLIS));
      }
    }
  }

  private static void execute(RedisClient client, List<List<String>> commands) throws IOException {
    List<List<String>> all = new ArrayList<>(commands);
    if (commands.size() > 1) {
      all.add(0, List.of("MULTI"));
      all.add(List.of("EXEC"));
    }
    Reply reply = client.pipeline(all).get(all.size() - 1);
    if (reply.elements().stream().anyMatch(Reply::isError)) {
      throw client.unexpected(commands.get(0), reply);
    }
    if (!EXPECTED_ERRORS.contains(reply.text())) {
      client.succeeded(commands.get(0), reply);
    }
  }

  private List<List<String>> anyCommand() {
    String tag = tags.of(random.nextInt(Integer.MAX_VALUE));
    return Stream.of(COMMANDS.get(random.nextInt(COMMANDS.size())).split(" ; ", -1))
        .map(command -> Stream.of(command.split(" ", -1)).map(word -> fill(word, tag)).toList())
        .toList();
  }

  private String fill(String word, String tag) {
    return switch (word) {
      case "$word" -> "word" + random.nextInt(200);
      case "$number" -> Integer.toString(1 + random.nextInt(1000));
      case "$value" -> Filler.text(random.nextLong(), random.nextInt(8000));
      default ->
          word.startsWith("$")
              ? tag + "mixed-" + word.substring(1) + "-" + random.nextInt(KEYS_OF_A_TYPE)
              : word;
    };
  }

  /** Replaces the copy of a large value, and changes thousands of its elements. */
  private List<List<String>> changeLargeValue() {
    DataType type = DataType.of(random.nextInt());
    String source = DataSet.largeKey(type, tags);
    String copy = source + "-copy";
    String count = Integer.toString(1000 + random.nextInt(4000));
    return List.of(
        List.of("COPY", source, copy, "REPLACE"),
        switch (type) {
          case STRING -> List.of("BITOP", "NOT", copy, copy);
          case HASH -> List.of("PEXPIRE", copy, "1000");
          case LIST -> List.of("LTRIM", copy, count, "-" + count);
          case SET -> List.of("SPOP", copy, count);
          case ZSET -> List.of("ZREMRANGEBYRANK", copy, count, "-" + count);
        });
  }

  @Override
  public String toString() {
    return executed.sum() + " mixed commands";
  }
}
