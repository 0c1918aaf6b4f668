package io.github.skywalker.examples.saber.importer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.testing.ApacheServer;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests imports from Apache ZooKeeper. */
@Tag("extended")
@Tag("real-time")
class ImportCommandTest {

  private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

  @TempDir Path directory;

  private ApacheServer apache;
  private LocalCluster saber;
  private ZooKeeper source;
  private ZooKeeper target;
  private String auth;

  @BeforeEach
  void start() throws Exception {
    apache = ApacheServer.start(Files.createDirectory(directory.resolve("apache")));
    saber = LocalCluster.start(directory.resolve("saber"), 1, LocalCluster.LONG_LEASE);
    source = apache.connect();
    target = saber.connect();
    source.addAuthInfo("digest", "ada:pw".getBytes(UTF_8));
    target.addAuthInfo("digest", "ada:pw".getBytes(UTF_8));
    auth = Files.writeString(directory.resolve("auth"), "\uFEFFada:pw\r\n").toString();
  }

  @AfterEach
  void stop() throws IOException {
    saber.close();
    apache.close();
  }

  private void expect(int code, String text, String... options) {
    List<String> words =
        new ArrayList<>(List.of("--from", apache.connectString(), "--to", saber.connectString()));
    words.addAll(List.of(options));
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    assertEquals(
        code,
        new CommandLine(new ImportCommand())
            .setOverwrittenOptionsAllowed(true)
            .setOut(out)
            .setErr(out)
            .execute(words.toArray(String[]::new)),
        said::toString);
    assertTrue(said.toString().contains(text), said::toString);
  }

  @Test
  void dataAclsStatsAndSequenceCountersAreCopied() throws Exception {
    source.setData("/", new byte[] {1}, -1);
    source.create("/grün", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    source.create(
        "/grün/large", new byte[1_000_000], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    source.multi(
        Collections.nCopies(
            600, Op.create("/grün/n-", new byte[3], OPEN, CreateMode.PERSISTENT_SEQUENTIAL)));
    source.delete("/grün/n-0000000600", -1);
    source.setData("/grün/n-0000000001", new byte[0], -1);
    source.create("/locks", null, OPEN, CreateMode.PERSISTENT);
    source.create("/locks/l-", null, OPEN, CreateMode.EPHEMERAL_SEQUENTIAL);

    expect(0, "Copied 602 nodes; left out 1 ephemeral", "--from-auth-file", auth);

    assertArrayEquals(new byte[] {1}, target.getData("/", false, null));
    for (String path : ZKUtil.listSubTreeBFS(source, "/grün")) {
      Stat expected = new Stat();
      Stat found = new Stat();
      assertArrayEquals(
          source.getData(path, false, expected), target.getData(path, false, found), path);
      assertEquals(expected, found, path);
      assertEquals(source.getACL(path, null), target.getACL(path, null), path);
    }
    assertEquals(List.of(), target.getChildren("/locks", false));
    for (String prefix : List.of("/grün/n-", "/locks/l-")) {
      assertEquals(
          source.create(prefix, null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL),
          target.create(prefix, null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL));
    }
  }

  @Test
  void nothingIsCopiedIfANodeCannotBeCopiedExactly() throws Exception {
    source.create("/a", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    expect(1, "failed at /a: permission denied");
    List<ACL> acl = new ArrayList<>(ZooDefs.Ids.CREATOR_ALL_ACL);
    acl.addAll(ZooDefs.Ids.READ_ACL_UNSAFE);
    source.setACL("/a", acl, -1);
    expect(1, "hides the ACL of /a");
    assertEquals(List.of("zookeeper"), target.getChildren("/", false));
  }

  @Test
  void existingNodesAreReplacedOnlyOnRequestAndNeverInTheSource() throws Exception {
    source.create("/a", null, OPEN, CreateMode.PERSISTENT);
    for (String path : List.of("/a", "/a/old", "/other")) {
      target.create(path, null, OPEN, CreateMode.PERSISTENT);
    }
    expect(1, "already has /a");
    expect(1, "the same cluster", "--replace", "--from", saber.connectString());
    expect(
        1,
        "is not saber",
        "--replace",
        "--from",
        saber.connectString(),
        "--to",
        apache.connectString());
    assertNotNull(target.exists("/a/old", false));

    expect(0, "Copied 1 nodes", "--replace");
    assertNull(target.exists("/a/old", false));
    assertNotNull(target.exists("/other", false));
  }

  @Test
  void changesOfTheSourceAreFound() throws Exception {
    source.create("/a", null, OPEN, CreateMode.PERSISTENT);
    SourceTree tree = SourceTree.read(source, new PrintWriter(new StringWriter()));
    assertEquals(List.of(), tree.changedPaths());
    source.delete("/a", -1);
    assertEquals(List.of("/", "/a"), tree.changedPaths());
  }
}
