package io.github.skywalker.examples.journey.keyspace;

import java.util.List;

/**
 * Receives the facts about the commands of one client, after each command has ended. All replicas
 * execute a command alike and record the same facts; they differ only in this receiver. Thread:
 * any, while the database is locked.
 */
public interface CommandClient {
  /** Drops the facts: the command has no client, or this server does not have that client. */
  CommandClient NONE =
      new CommandClient() {
        @Override
        public long id() {
          return 0; // As in a proposal of an anonymous connection.
        }

        @Override
        public void calledByScript(int database, byte[][] words) {}

        @Override
        public void read(List<byte[]> keys) {}

        @Override
        public void lookedUp(int hits, int misses) {}

        @Override
        public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {}
      };

  /** The number that names the client in proposals. No other server, or start of one, uses it. */
  long id();

  /** A script of the client has called a command. */
  void calledByScript(int database, byte[][] words);

  /** A read-only command has used these keys. */
  void read(List<byte[]> keys);

  /** A command has looked for keys in order to read them. */
  void lookedUp(int hits, int misses);

  /** A command has ended, which may be one of a script. */
  void executed(String name, byte[][] words, long nanos, boolean hasFailed);
}
