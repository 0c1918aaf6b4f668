package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Operations on all endpoints of a system. */
public final class Endpoints {

  private static final long POLL_NANOS = 20_000_000;

  private Endpoints() {}

  /** Waits until every group has a leader. Returns the endpoint of each leader. */
  public static int[] awaitLeaders(List<Endpoint> endpoints, int groups, Duration limit)
      throws IOException {
    long begun = System.nanoTime();
    int[] leaders = new int[groups];
    while (true) {
      Arrays.fill(leaders, -1);
      for (int endpoint = 0; endpoint < endpoints.size(); endpoint++) {
        for (int group : endpoints.get(endpoint).ledGroups()) {
          leaders[group] = endpoint;
        }
      }
      if (Arrays.stream(leaders).allMatch(endpoint -> endpoint >= 0)) {
        return leaders;
      }
      pause(begun, limit, "some groups still have no master");
    }
  }

  /** Makes the first endpoint the leader of a system with one group. */
  public static void moveLeaderToFirst(List<Endpoint> endpoints, Duration limit)
      throws IOException {
    long begun = System.nanoTime();
    int leader = awaitLeaders(endpoints, 1, limit)[0];
    while (leader != 0) {
      endpoints.get(leader).handOverToFirst();
      pause(begun, limit, "the first node has not become master");
      leader = awaitLeaders(endpoints, 1, limit)[0];
    }
  }

  /** Returns the measurements of all endpoints together. */
  public static Sample take(List<Endpoint> endpoints) throws IOException {
    Sample all = Sample.nothing();
    for (Endpoint endpoint : endpoints) {
      all = all.plus(endpoint.take());
    }
    return all;
  }

  /**
   * Checks that all replicas are equal and have executed all acknowledged proposals. Waits for
   * replicas that lag behind.
   *
   * @throws IOException if there is still an error after the time limit; the message describes it
   */
  public static void check(List<Endpoint> endpoints, LoadTotals answers, Duration limit)
      throws IOException {
    long begun = System.nanoTime();
    while (true) {
      String wrong = "";
      List<List<Digest>> replicas = new ArrayList<>();
      for (Endpoint endpoint : endpoints) {
        replicas.addAll(endpoint.digests());
      }
      for (int group = 0; group < answers.done().length && wrong.isEmpty(); group++) {
        wrong = compare(group, replicas, answers.done()[group], answers.unknown()[group]);
      }
      if (wrong.isEmpty()) {
        return;
      }
      pause(begun, limit, wrong);
    }
  }

  /** Describes an error of a group; empty if there is none. */
  static String compare(int group, List<List<Digest>> replicas, long done, long unknown) {
    Digest first = replicas.get(0).get(group);
    for (List<Digest> replica : replicas) {
      if (!replica.get(group).equals(first)) {
        return "the replicas of group "
            + group
            + " have executed different values (number:hash): "
            + first
            + " and "
            + replica.get(group);
      }
    }
    if (first.executed() < done || first.executed() > done + unknown) {
      return "group "
          + group
          + " has executed "
          + first.executed()
          + " proposals; acknowledged: "
          + done
          + ", unknown outcome: "
          + unknown;
    }
    return "";
  }

  private static void pause(long begun, Duration limit, String what) throws IOException {
    if (System.nanoTime() - begun > limit.toNanos()) {
      throw new IOException("Timeout after " + Durations.show(limit) + ": " + what);
    }
    LockSupport.parkNanos(POLL_NANOS);
  }

  /** Closes all endpoints. */
  public static void close(List<? extends Closeable> endpoints) throws IOException {
    IOException failed = null;
    for (Closeable endpoint : endpoints) {
      try {
        endpoint.close();
      } catch (IOException failure) {
        failed = failure;
      }
    }
    if (failed != null) {
      throw failed;
    }
  }
}
