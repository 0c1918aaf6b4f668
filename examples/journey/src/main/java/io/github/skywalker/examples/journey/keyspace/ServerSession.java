package io.github.skywalker.examples.journey.keyspace;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The registration of a server in a group. While it exists, the group has the {@link
 * SubscriberTable subscribers} and the {@link WaitingMoves} of that server. It is stored as a note,
 * so that all servers see it.
 *
 * @param token a random number that the server has chosen
 * @param sequence the number of the last update
 * @param isSuspected whether the master has lost contact with the server since that update
 */
public record ServerSession(long token, long sequence, boolean isSuspected) {
  private static final String PREFIX = "session-";

  /** Returns the sessions in the notes of a group, by the node ids of their servers. */
  public static SortedMap<Integer, ServerSession> allIn(Map<String, String> notes) {
    SortedMap<Integer, ServerSession> sessions = new TreeMap<>();
    notes.forEach((name, text) -> {
      if (name.startsWith(PREFIX)) {
        String[] fields = text.split(" ", 3);
        sessions.put(
            Integer.parseInt(name.substring(PREFIX.length())),
            new ServerSession(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Boolean.parseBoolean(fields[2])));
      }
    });
    return sessions;
  }

  static String noteName(int server) {
    return PREFIX + server;
  }

  String noteText() {
    return token + " " + sequence + " " + isSuspected;
  }
}
