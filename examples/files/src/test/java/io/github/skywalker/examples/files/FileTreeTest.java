package io.github.skywalker.examples.files;

import static io.github.skywalker.examples.files.Request.MAX_FILE_BYTES;
import static io.github.skywalker.examples.files.Request.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.files.Problem.Exists;
import io.github.skywalker.examples.files.Problem.Invalid;
import io.github.skywalker.examples.files.Problem.Moving;
import io.github.skywalker.examples.files.Problem.NoFolder;
import io.github.skywalker.examples.files.Problem.NoTenant;
import io.github.skywalker.examples.files.Problem.NotEmpty;
import io.github.skywalker.examples.files.Problem.NotInTrash;
import io.github.skywalker.examples.files.Problem.OverQuota;
import io.github.skywalker.examples.files.Request.Audit;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.DeleteTenant;
import io.github.skywalker.examples.files.Request.Entry;
import io.github.skywalker.examples.files.Request.File;
import io.github.skywalker.examples.files.Request.Find;
import io.github.skywalker.examples.files.Request.GetTenant;
import io.github.skywalker.examples.files.Request.ListFolder;
import io.github.skywalker.examples.files.Request.ListOwned;
import io.github.skywalker.examples.files.Request.ListTrash;
import io.github.skywalker.examples.files.Request.MakeFolder;
import io.github.skywalker.examples.files.Request.Move;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.Read;
import io.github.skywalker.examples.files.Request.Restore;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.examples.files.Request.Sums;
import io.github.skywalker.testkit.ServiceHarness;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the store, without a cluster. */
final class FileTreeTest {
  private static final Duration DAY = Duration.ofDays(1);

  private ServiceHarness files = store(4);

  private static ServiceHarness store(int shards) {
    ServiceHarness files = ServiceHarness.shards("files", shards, SERVICE, FileTree::new);
    files.call(new SetTenant("acme", 100, DAY));
    files.call(new MakeFolder("acme", "/docs"));
    files.call(new Put("acme", "/docs/plan", "ann", new byte[60]));
    return files;
  }

  private Problem refusalOf(Command<?> command) {
    return assertThrows(RefusedException.class, () -> files.call(command))
        .reason(Problem.class)
        .orElseThrow();
  }

  private List<String> paths(Query<List<Entry>> list) {
    return files.query(list).stream().map(Entry::path).toList();
  }

  private long used(String tenant) {
    return files.query(new GetTenant(tenant)).used();
  }

  @Test
  void aFileNeedsItsFolderAndRoomInTheQuota() {
    assertEquals(new NoTenant("other"), refusalOf(new Put("other", "/a", "ann", new byte[1])));
    assertEquals(new NoFolder("/a"), refusalOf(new Put("acme", "/a/b", "ann", new byte[1])));
    assertEquals(new Exists("/docs"), refusalOf(new Put("acme", "/docs", "ann", new byte[1])));
    assertEquals(new OverQuota(41, 40), refusalOf(new Put("acme", "/a", "ann", new byte[41])));
    assertEquals(
        new OverQuota(101, 100), refusalOf(new Put("acme", "/docs/plan", "ann", new byte[101])));
    assertEquals(new NotEmpty("/docs"), refusalOf(new Delete("acme", "/docs")));
    for (String path :
        List.of("", "/", "a", "/docs/", "//a", "/docs/..", "/a\n", "/" + "a".repeat(1_000))) {
      assertInstanceOf(Invalid.class, refusalOf(new MakeFolder("acme", path)), path);
    }
    assertEquals(60, files.query(new Read("acme", "/docs/plan")).length);

    files.call(new Put("acme", "/docs/plan", "ann", new byte[100]));
    assertEquals(100, used("acme"));
  }

  @Test
  void theListsFollowTheFilesAndContinueAfterAnEntry() {
    files.call(new SetTenant("globex", 100, DAY));
    files.call(new Put("globex", "/other", "ann", new byte[0]));
    files.call(new Put("acme", "/a", "ann", new byte[0]));
    assertEquals(List.of("/a", "/docs/plan"), paths(new ListOwned("acme", "ann", "")));
    assertEquals(List.of("/docs/plan"), paths(new ListOwned("acme", "ann", "/a")));
    assertEquals(List.of("/a", "/docs"), paths(new ListFolder("acme", "/", "")));
    assertEquals(List.of("/docs"), paths(new ListFolder("acme", "/", "a")));

    files.call(new Put("acme", "/a", "bob", new byte[0]));
    files.call(new Delete("acme", "/docs/plan"));
    assertEquals(List.of(), paths(new ListOwned("acme", "ann", "")));
    assertEquals(List.of("/a"), paths(new ListOwned("acme", "bob", "")));
  }

  @Test
  void theTrashKeepsAFileForItsTime() {
    files.call(new Delete("acme", "/docs/plan"));
    files.advance(DAY.minusSeconds(1));
    files.call(new Restore("acme", 1));
    files.advance(DAY);
    files.call(new Delete("acme", "/docs/plan"));
    assertEquals(List.of("/docs/plan"), paths(new ListTrash("acme", 0)));
    assertEquals(60, used("acme"));

    files.advance(DAY);
    assertEquals(new NotInTrash(1), refusalOf(new Restore("acme", 1)));
    assertEquals(0, used("acme"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 64})
  void aFileStaysUntilTheOtherTenantHasTakenIt(int shards) {
    files = store(shards);
    files.call(new SetTenant("globex", 59, DAY));
    Move move = new Move("acme", "/docs/plan", "globex", "/plan");
    files.call(move);
    for (Command<?> change :
        List.of(move, new Delete("acme", "/docs/plan"), new DeleteTenant("acme"))) {
      assertEquals(new Moving(), refusalOf(change));
    }
    files.deliver();
    File kept = (File) files.query(new Find("acme", "/docs/plan")).orElseThrow();
    assertEquals(Optional.of(new OverQuota(60, 59)), kept.failedMove());

    files.call(new SetTenant("globex", 60, DAY));
    files.call(move);
    files.deliver();
    assertEquals(List.of("/plan"), paths(new ListOwned("globex", "ann", "")));
    assertEquals(List.of(0L, 60L), List.of(used("acme"), used("globex")));
  }

  @Test
  void theLargestFileCanMove() {
    String path = "/" + "語".repeat(999);
    files.call(new SetTenant("acme", 1 << 20, DAY));
    files.call(new SetTenant("globex", 1 << 20, DAY));
    files.call(new Put("acme", path, "語".repeat(100), new byte[MAX_FILE_BYTES]));
    files.call(new Move("acme", path, "globex", path));
    files.deliver();

    assertEquals(MAX_FILE_BYTES, used("globex"));
  }

  @Test
  void aDeletedTenantLeavesNothing() {
    files.call(new Put("acme", "/a", "ann", new byte[1]));
    files.call(new Delete("acme", "/a"));
    files.call(new DeleteTenant("acme"));
    files.advance(DAY);

    assertEquals(Sums.ZERO, files.queryAll(new Audit("")).stream().reduce(Sums.ZERO, Sums::plus));
  }
}
