package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the errors for commands that a script cannot call. */
class ScriptRefusalsTest {
  private static final List<String> FOR_ALL_KEYS =
      List.of("keys *", "scan 0", "dbsize", "randomkey", "flushdb", "flushall");

  @TempDir Path directory;

  @Test
  void withSeveralGroupsAScriptCannotUseAllKeys() throws IOException {
    try (Replica sharded = new Replica(directory.resolve("a"), 0, 3, Replica.TINY_CACHE);
        Replica single = new Replica(directory.resolve("b"), Replica.TINY_CACHE)) {
      for (String command : FOR_ALL_KEYS) {
        assertEquals(
            "CROSSSLOT '"
                + command.split(" ", 0)[0]
                + "' concerns all slots; send it outside the script",
            callInScript(sharded, command));
        assertFalse(callInScript(single, command).startsWith("CROSSSLOT"), command);
      }
    }
  }

  @Test
  void withSeveralGroupsAScriptCanInspectItsKeys() throws IOException {
    try (Replica sharded = new Replica(directory.resolve("a"), 0, 3, Replica.TINY_CACHE)) {
      sharded.execute(Maintenance.found());
      sharded.run("set b 1");
      assertEquals("int", callInScript(sharded, "object encoding b"));
      assertEquals(sharded.run("memory usage b"), callInScript(sharded, "memory usage b"));
    }
  }

  @Test
  void anUnknownCommandIsNamed() throws IOException {
    try (Replica replica = new Replica(directory.resolve("a"), Replica.TINY_CACHE)) {
      assertEquals(
          "ERR Unknown Redis command called from script: 'JSON.GET'",
          callInScript(replica, "JSON.GET k"));
    }
  }

  @Test
  void theValuesOfAnOldLogHaveTheirOldResults() throws IOException {
    try (Replica replica = new Replica(directory.resolve("a"), 0, 3, Replica.TINY_CACHE)) {
      replica.usesFormat3 = false;
      assertEquals("[]", callInScript(replica, "keys *"));
      for (String command : List.of("JSON.GET k", "xadd k * a 1", "xread streams k 0")) {
        assertEquals(
            "ERR Unknown Redis command called from script", callInScript(replica, command));
      }
    }
  }

  private static String callInScript(Replica replica, String command) {
    return replica.run("eval return(redis.pcall(unpack(ARGV))) 0 " + command);
  }
}
