package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the process of the master several times with SIGKILL. Measures the time until another node
 * answers with OK, and checks that no acknowledged proposal is lost. {@code -Dkills=50
 * -DleaseMillis=2000} gives the figures in testing.md.
 */
@Tag("extended")
@Tag("real-time")
final class FailoverTest {

  private static final int KILLS = Integer.getInteger("kills", 3);

  /**
   * Whether the time has a limit. A build may run other tests at the same time, so only runs with
   * {@code -Dkills} check the time.
   */
  private static final boolean CHECKS_TIME = System.getProperty("kills") != null;

  private static final long LEASE_MILLIS = Long.getLong("leaseMillis", 1000);

  @TempDir Path directory;
  private final List<ChildProcess> children = new ArrayList<>();
  private long leaseMillis = LEASE_MILLIS;
  private boolean isFast;

  @AfterEach
  void stop() throws IOException {
    for (ChildProcess child : children) {
      child.close();
    }
  }

  private ChildProcess start(int id, List<String> members) throws IOException {
    List<String> arguments = new ArrayList<>();
    arguments.add(Integer.toString(id));
    arguments.add(Long.toString(leaseMillis));
    arguments.add(directory.resolve("node-" + id).toString());
    arguments.addAll(members);
    return new ChildProcess(
        directory.resolve("node-" + id + ".log"),
        List.of(
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-DfastFailover=" + isFast,
            "-DgroupLoops=" + TestCluster.GROUP_LOOPS),
        NodeProcess.class,
        arguments);
  }

  private int master() throws IOException {
    while (true) {
      for (int i = 0; i < children.size(); i++) {
        if (children.get(i).ask("master").equals("true")) {
          return i;
        }
      }
    }
  }

  private List<String> startAll() throws Exception {
    List<String> members = new ArrayList<>();
    try (TestCluster addresses = new TestCluster(directory, 3, 3)) {
      for (int id = 1; id <= 3; id++) {
        members.add(addresses.member(id).toString());
      }
    }
    for (int id = 1; id <= 3; id++) {
      children.add(start(id, members));
    }
    return members;
  }

  /** The lease is so long that the test ends before it does. */
  @Test
  void withFastFailoverProposalsContinueAtOnceAndTheNextMasterWaitsForTheFormerOne()
      throws Exception {
    leaseMillis = 60_000;
    isFast = true;
    List<String> members = startAll();
    for (ChildProcess child : children) {
      assertEquals("OK", child.ask("propose a"));
    }
    int master = master();
    children.get(master).close();

    for (int other : List.of((master + 1) % 3, (master + 2) % 3)) {
      assertEquals("OK", children.get(other).ask("propose b"));
      assertEquals("false", children.get(other).ask("master"));
    }

    children.set(master, start(master + 1, members));
    assertEquals("OK", children.get(master).ask("propose c"));
    assertEquals("a,a,a,b,b,c", children.get(master()).ask("executed"));
  }

  @Test
  void whenTheMasterIsKilledAnotherNodeTakesOverAndNothingIsLost() throws Exception {
    List<String> members = startAll();
    List<String> acknowledged = new ArrayList<>();
    List<Long> millis = new ArrayList<>();
    for (int kill = 0; kill < KILLS; kill++) {
      int master = master();
      String before = "before-" + kill;
      if (children.get(master).ask("propose " + before).equals("OK")) {
        acknowledged.add(before);
      }
      children.get(master).close();
      long killed = System.nanoTime();
      String after = "after-" + kill;
      String answer = children.get((master + 1) % 3).ask("propose " + after);
      millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
      assertEquals("OK", answer);
      acknowledged.add(after);
      children.set(master, start(master + 1, members));
    }
    for (ChildProcess child : children) {
      List<String> executed = Arrays.asList(child.ask("executed").split(",", -1));
      for (String value : acknowledged) {
        assertEquals(1, Collections.frequency(executed, value), value);
      }
    }
    Collections.sort(millis);
    long p99 = millis.get((int) Math.ceil(0.99 * millis.size()) - 1);
    System.out.printf(
        Locale.ROOT,
        "From SIGKILL of the master to the first OK, %d times, lease %d ms:"
            + " median %d ms, 99th percentile %d ms, longest %d ms%n",
        KILLS,
        LEASE_MILLIS,
        millis.get(millis.size() / 2),
        p99,
        millis.get(millis.size() - 1));
    assertTrue(
        !CHECKS_TIME || p99 < 2 * LEASE_MILLIS,
        () -> "99th percentile " + p99 + " ms of " + millis);
  }
}
