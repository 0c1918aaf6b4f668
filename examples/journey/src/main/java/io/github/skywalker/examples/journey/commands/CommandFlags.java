package io.github.skywalker.examples.journey.commands;

import java.util.List;

/**
 * Builds the flags in the reply of COMMAND. Adds {@code denyoom} and {@code fast}, which only
 * inform clients, and sorts all flags in the order of Redis.
 */
final class CommandFlags {

  private static final List<String> ORDER =
      names("write readonly denyoom pubsub noscript blocking fast movablekeys");

  /** The commands that can increase the memory use; Redis flags them {@code denyoom}. */
  private static final List<String> GROWING =
      names(
          """
          append bitfield bitop blmove brpoplpush copy decr decrby getset hincrby hincrbyfloat
          geoadd georadius georadiusbymember geosearchstore pfadd pfmerge
          hmset hset hsetnx incr incrby incrbyfloat linsert lmove lpush lpushx lset mset msetnx
          psetex restore rpoplpush rpush rpushx sadd sdiffstore set setbit setex setnx setrange
          sinterstore sort sunionstore zadd zdiffstore zincrby zinterstore zrangestore
          zunionstore xadd xsetid
          """);

  /** The commands that take constant or logarithmic time. */
  private static final List<String> FAST =
      names(
          """
          append bitfield_ro bzpopmax bzpopmin dbsize decr decrby echo exists expire expireat
          expiretime get getbit getdel getex getset hdel hexists hget hincrby hincrbyfloat hlen
          hmget hmset hset hsetnx hstrlen incr incrby incrbyfloat llen lpop lpush lpushx mget
          persist pexpire pexpireat pexpiretime pfadd ping pttl publish renamenx rpop rpush rpushx
          sadd scard setnx sismember smismember smove spop spublish srem strlen time touch ttl
          type unlink zadd zcard zcount zincrby zlexcount zmscore zpopmax zpopmin zrank zrem
          zrevrank zscore xack xadd xautoclaim xclaim xdel xlen xsetid move swapdb
          """);

  private CommandFlags() {}

  /**
   * Returns {@code flags} with {@code added}, and with {@code denyoom} and {@code fast} if they
   * apply to the command.
   */
  static List<String> with(String command, List<String> flags, String added) {
    return ORDER.stream()
        .filter(flag ->
            switch (flag) {
              case "denyoom" -> GROWING.contains(command);
              case "fast" -> FAST.contains(command);
              default -> flag.equals(added) || flags.contains(flag);
            })
        .toList();
  }

  private static List<String> names(String text) {
    return List.of(text.split("\\s+", 0));
  }
}
