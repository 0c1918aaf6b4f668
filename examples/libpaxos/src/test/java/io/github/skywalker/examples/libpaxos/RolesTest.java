package io.github.skywalker.examples.libpaxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands as processes, and kills some of them. */
@Tag("extended")
@Tag("real-time")
class RolesTest {

  @TempDir Path directory;

  private final List<Role> roles = new ArrayList<>();

  private record Role(Process process, Path output) {
    String text() throws IOException {
      String text = Files.readString(output);
      return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    List<String> values() throws IOException {
      return text().lines().filter(line -> line.startsWith("instance ")).toList();
    }

    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }

    void await(Callable<Boolean> condition) throws Exception {
      try {
        Await.slowly(120, output.toString()).until(condition);
      } catch (ConditionTimeoutException late) {
        throw new AssertionError(text(), late);
      }
    }

    void awaitText(String part) throws Exception {
      await(() -> text().contains(part));
    }

    /** Waits for a second of this client that begins after the call and has chosen values. */
    void awaitProgress() throws Exception {
      long earlier = seconds().count() + 1;
      await(() -> seconds().skip(earlier).anyMatch(line -> !line.startsWith("0 ")));
    }

    Stream<String> seconds() throws IOException {
      return text().lines().filter(line -> line.contains(" value/sec, "));
    }
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Role role : roles) {
      role.kill();
    }
  }

  private void configure(String file, String text) throws IOException {
    Files.writeString(directory.resolve(file), text);
  }

  private static String lines(String key, int count) {
    return IntStream.range(0, count)
        .mapToObj(id -> key + " " + id + " 127.0.0.1 " + FreePorts.findBase(0, 1000) + "\n")
        .collect(Collectors.joining());
  }

  private Role start(String words) throws IOException {
    List<String> command = new ArrayList<>(LaunchCommand.command(List.of(words.split(" ", 0))));
    command.addAll(1, List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory));
    Path output = directory.resolve(roles.size() + ".out");
    Role role =
        new Role(
            new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start(),
            output);
    roles.add(role);
    return role;
  }

  /** Lets a new client submit one value, and returns the text by which learners print it. */
  private String submitOne() throws Exception {
    Role client = start("client paxos.conf --count 1");
    client.await(() -> !client.process().isAlive());
    assertEquals(0, client.process().exitValue());
    return " of client " + client.process().pid() + "]";
  }

  @Test
  void twoLearnersDeliverTheSameOrderWhileAnAcceptorIsKilled() throws Exception {
    configure("paxos.conf", lines("replica", 3) + "lmdb-sync yes\nlmdb-mapsize 1gb\n");
    Role killed = start("acceptor 0 paxos.conf");
    start("acceptor 1 paxos.conf");
    Role proposer = start("proposer 2 paxos.conf --verbosity debug");
    Role first = start("learner paxos.conf");
    Role client = start("client paxos.conf 4 100");
    killed.awaitText("Started with id 0");
    first.awaitText("] 100 bytes");
    killed.kill();
    Role second = start("learner paxos.conf");
    client.awaitProgress();
    client.kill();

    String last = submitOne();
    first.awaitText(last);
    second.awaitText(last);
    second.await(() -> first.values().size() == second.values().size());
    assertEquals(first.values(), second.values());
    assertTrue(first.text().contains("have no effect here: lmdb-sync, lmdb-mapsize"));
    for (String line :
        List.of(
            ": prepare ",
            ": promise ",
            "member 1: accept ",
            "member 1: accepted ",
            ": chosen up to ",
            "member 2 learns that")) {
      proposer.awaitText(line);
    }
    assertFalse(killed.text().contains("phase 2a"));
  }

  @Test
  void aClientReconnectsWhenASeparateProposerDies() throws Exception {
    configure("paxos.conf", lines("acceptor", 1) + lines("proposer", 2));
    start("acceptor 0");
    Role proposer = start("proposer 1");
    Role client = start("client");
    client.awaitProgress();
    proposer.kill();
    start("proposer 0");
    client.awaitProgress();
  }

  @Test
  void theDurableLogSurvivesAKillUnlessItIsTrashed() throws Exception {
    String text =
        lines("replica", 1) + "storage-backend lmdb\nlmdb-env-path data\nlearner-catch-up no\n";
    configure("paxos.conf", text);
    configure("trash.conf", text + "acceptor-trash-files yes\n");
    Role replica = start("replica 0");
    String old = submitOne();
    replica.kill();

    replica = start("replica 0");
    Role learner = start("learner");
    replica.awaitText(old);
    learner.awaitText("Started as a learner");
    learner.awaitText(submitOne());
    assertFalse(learner.text().contains(old), "the learner has caught up");
    killAll();

    Path other = Files.writeString(directory.resolve("data/other"), "a file of the user");
    replica = start("replica 0 trash.conf");
    replica.awaitText(submitOne());
    assertFalse(replica.text().contains(old));
    assertTrue(Files.exists(other));
  }

  @Test
  void aMemberBeyondLoopbackNamesTheKeysThatItNeeds() throws Exception {
    configure(
        "paxos.conf", "replica 0 192.0.2.1 8800\nproposer 1 192.0.2.1 5550\ncluster-name a\n");
    for (String words : List.of("replica 0", "proposer 1")) {
      Role role = start(words);
      assertEquals(1, role.process().waitFor(), role.text());
      assertTrue(role.text().contains("trusted-network yes"), role.text());
    }
  }

  @Test
  void membersThatMayNotFoundWaitForInit() throws Exception {
    configure("paxos.conf", lines("replica", 2) + "may-found no\n");
    List<Role> members = List.of(start("replica 0"), start("replica 1"));
    for (Role member : members) {
      member.awaitText("run \"libpaxos init " + members.indexOf(member));
    }
    assertEquals(0, start("init 1").process().waitFor());
    members.get(1).awaitText("is founded");
    start("client").awaitProgress();
  }
}
