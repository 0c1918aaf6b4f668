package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.Load.Step;
import java.util.List;

/** The commands with which a {@link Load} uses all data types and scripts. */
final class AllTypes {

  /** The number of fields and scored members. Their collections stop growing at this size. */
  private static final int NAMES = 300;

  /**
   * Its effects depend on random choices, the order of elements, and the version of the machine.
   */
  private static final String SCRIPT =
      """
      redis.call('SADD', KEYS[1], 'x' .. ARGV[1])
      local chosen = {redis.call('SPOP', KEYS[1]), redis.call('SMEMBERS', KEYS[1])[1],
                      redis.call('HRANDFIELD', KEYS[2]), math.random(1000),
                      cjson.encode({name = '\\x41', id = 2, time = 3})}
      return redis.call('RPUSH', KEYS[3], table.concat(chosen, ' '))
      """;

  private AllTypes() {}

  /** Returns the commands of one round. Each client has its own keys, and numbers rounds from 0. */
  static List<Step> round(int client, long round) {
    String key = "{" + client + "}";
    String number = Long.toString(round);
    String name = "name " + round % NAMES;
    long uses = round / NAMES + 1;
    return List.of(
        step(round + 1, "INCR", key + "counter"),
        step(0, "SETBIT", key + "bitmap", Long.toString(round * 7), "1"),
        step(uses, "HINCRBY", key + "hash", name, "1"),
        step(round + 2, "RPUSH", key + "list", number, ""),
        step(round + 1, "LPUSH", key + "other list", number),
        new Step(".*", List.of("LPOP", key + "list")),
        step(2, "SADD", key + "set", "a" + number, "b" + number),
        new Step("[abx]\\d+", List.of("SPOP", key + "set")),
        step(round + 1, "EVAL", SCRIPT, "3", key + "set", key + "hash", key + "chosen", number),
        step(round + 1, "SCARD", key + "set"),
        step(uses, "ZINCRBY", key + "zset", "1", name),
        step(1, "EXPIRE", key + "zset", "100000"),
        new Step("OK", List.of("SET", key + "brief " + number, "value", "PX", "20")));
  }

  private static Step step(long answer, String... words) {
    return new Step(Long.toString(answer), List.of(words));
  }
}
