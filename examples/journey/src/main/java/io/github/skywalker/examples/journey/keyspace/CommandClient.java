package io.github.skywalker.examples.journey.keyspace;

import java.util.List;

/**
 * A client of this server whose command a database executes. The other replicas execute the command
 * without a caller, so a caller must not affect its result. Thread: any, while the database is
 * locked.
 */
public interface CommandClient {
  /** The number that names the client in proposals. No other server, or start of one, uses it. */
  long id();

  /** If false, the database calls only {@link #id} and {@link #read}. */
  default boolean isMetered() {
    return true;
  }

  /** A script of the client begins a command. */
  void calledByScript(int database, byte[][] words);

  /** A read-only command has used these keys. */
  void read(List<byte[]> keys);

  /** A command has looked for keys in order to read them. */
  void lookedUp(int hits, int misses);

  /** A command has ended, which may be one of a script. */
  void executed(String name, byte[][] words, long nanos, boolean hasFailed);
}
