package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits and the isolation of scripts. */
@Tag("extended")
class ScriptsTest {

  @TempDir Path directory;
  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("0"), 0, 2, Replica.LARGE_CACHE);
    replica.execute(Maintenance.found());
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  private String eval(String script) {
    return replica.call("eval", script, "0");
  }

  private void assertFails(String expected, String script) {
    String reply = eval(script);
    assertTrue(reply.startsWith("ERR") && reply.contains(expected), reply);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do pcall(function() while true do end end) end",
        "local function f() return f() end f()",
        "local s = 'x' while true do s = s .. s end",
        "return ('x'):rep(2^31)",
        "local t = {} while true do t = {t} end",
        "return ('a'):rep(100):match(('a*'):rep(30) .. 'b')",
        "return ('a'):rep(1e5):gsub('.', ('b'):rep(1e5))",
        "local t = {} t[1] = t t[2] = t return t",
        "local t = {} for i = 1, 60 do t = {t, t} end return cjson.encode(t)",
        "table.insert({}, -2^31, 1)",
        "redis.call('setbit', 'b', 8e6, 1) while true do redis.call('bitcount', 'b') end",
        "while true do redis.call('incr', 'b') end",
        "while true do local s = ('x'):rep(1e6):upper() end",
        "local t = {} for i = 1, 2^16 do t[-i] = 1 end for i = 1, 1e9 do t[-i] = nil t[-i - 2^16] ="
            + " 1 end"
      })
  void aScriptEndsAtItsLimit(String script) {
    replica.version = MachineVersion.V2; // Later versions count these steps too, and allow more.
    assertFails("has exceeded the limit", script);
    assertEquals("1", eval("return 1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local t = {} for i = 1, 100 do t[i] = ('x'):rep(1e6) end",
        "local t = {} for i = 1, 100 do t[('x'):rep(1e6) .. i] = 1 end",
        "local t = {} for i = 1, 100 do t = setmetatable({('x'):rep(1e6)}, t) end",
        "local f for i = 1, 100 do local s, g = ('x'):rep(1e6), f f = function() return s, g end"
            + " end",
        "local t = {} for i = 1, 100 do t[i] = ('x'):rep(1e6):gmatch('y') end",
        "local function f(n, ...) if n > 0 then f(n - 1, ('x'):rep(1e6)) end end f(100)",
        "for i = 1, 100 do ARGV[i] = ('x'):rep(1e6) end",
        "('a'):rep(100):gsub('a', function() return ('x'):rep(1e6) end)"
      })
  void memoryCountsWhileTheScriptCanReachIt(String script) {
    assertFails("allocated bytes", script);
  }

  @Test
  void freedMemoryCountsAsSteps() {
    replica.version = MachineVersion.V2;
    assertEquals("200", eval("local n for i = 1, 200 do n = #('x'):rep(1e6) and i end return n"));
    assertFails("steps", "for i = 1, 2000 do local s = ('x'):rep(1e6) end");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "loadstring('return 1') | does not support loadstring",
        "collectgarbage() | does not support collectgarbage",
        "coroutine.wrap(type) | does not support coroutine.wrap",
        "cjson.encode_sparse_array(true) | does not support cjson.encode_sparse_array",
        "string.format('%#g', 1) | does not support the flag #",
        "local _ENV = {} | does not support the name _ENV",
        "local function f(n) return n > 0 and f(n - 1) end f(300) | stack overflow",
        "cjson.decode(('['):rep(300) .. (']'):rep(300)) | nested",
        "('a'):rep(300):match(('a?'):rep(300)) | too complex"
      })
  void aScriptCannotContinueAfterAnErrorThatRedisWouldNotRaise(String code, String error) {
    assertFails(error, "return pcall(function() " + code + " end)");
  }

  @Test
  void anEndlessLoopEndsWithoutAnEffect() {
    assertFails("500000000 steps", "while true do redis.call('set', 'b', ('x'):rep(1e4)) end");
    assertEquals("0", replica.run("exists b"));
  }

  /** Without their weights, endless loops of such writes take minutes. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "for i = 1, 1.2e6 do redis.call('set', 'b', 1) redis.call('del', 'b') end",
        "redis.call('sadd', 'b', 0) for i = 1, 1e6 do"
            + " redis.call('sadd', 'b', 1) redis.call('srem', 'b', 1) end",
        "local s = ('x'):rep(1e4) for i = 1, 25000 do redis.call('set', 'b', s) end"
      })
  void newRecordsAndLongValuesCountMoreSteps(String script) {
    assertFails("500000000 steps", script);
  }

  @Test
  void infoRefusesTheSectionsThatDifferBetweenReplicas() {
    assertFails("differs between the servers", "return redis.call('info', 'clients')");
  }

  @Test
  void aStoredScriptFollowsTheVersionOfItsGroup() {
    replica.version = MachineVersion.V0;
    String sha = replica.call("script", "load", "return '\\x41'");
    assertEquals("A", replica.call("evalsha", sha, "0"));
    replica.version = MachineVersion.V1;
    assertEquals("x41", replica.call("evalsha", sha, "0"));
  }

  /** A log of that release must give the same state, so even the counts of steps must stay. */
  @Test
  void scriptsOfVersion0HaveTheResultsOfRelease030() throws IOException {
    replica.version = MachineVersion.V0;
    for (String line : CommandGenerator.lines("scripts-0.3.0.txt")) {
      String[] parts = line.split(" => ", 2);
      replica.run("del b");
      assertEquals(parts[1], eval(parts[0]) + " " + replica.run("get b"), parts[0]);
    }
  }

  @Test
  void membersThatAScanSkipsCountAsSteps() {
    replica.version = MachineVersion.V2; // Its limit is reached sooner.
    eval("for i = 1, 100 do redis.call('sadd', 'b', i .. ('x'):rep(1e4)) end");
    assertFails("steps", "for i = 1, 1000 do redis.call('sscan', 'b', 0, 'match', 'y*') end");
  }

  @Test
  void refusedRepliesCountAsSteps() {
    replica.version = MachineVersion.V2; // Later, the first one ends the script.
    replica.run("setrange b 1000000 x");
    assertFails("steps", "for i = 1, 6 do redis.pcall('mget'" + ", 'b'".repeat(70) + ") end");
  }

  @Test
  void aScriptReachesALimitOnlyOnceInAPipeline() {
    byte[][] words = Replica.words("eval", "redis.call('incr', 'b') return ('x'):rep(2^30)", "0");
    byte[] pipeline = new Proposal().add(words, false).add(words, false).encode();
    assertTrue(replica.execute(pipeline).toString().contains("was not run"));
    assertTrue(replica.execute(pipeline).toString().contains("allocated bytes"));
    assertEquals("0", replica.run("exists b"));
  }

  @Test
  void deepNestingEndsBeforeTheJavaStackDoes() {
    assertFails("stack overflow", "local function f() return 1 + f() end f()");
    assertFails("stack overflow", "local function f() ('a'):gsub('a', f) end f()");
    assertFails("nested", "return cjson.decode(('['):rep(1e5))");
    assertFails("too complex", "return ('a'):rep(1e4):match(('a?'):rep(1e4))");
    assertFails("compiling", "return " + "(".repeat(100_000));
    assertFails("compiling", "local a " + "a,".repeat(50_000) + "a = 1");
  }

  @Test
  void aScriptReachesOnlyTheKeysOfItsGroup() {
    for (String name : List.of("os", "io", "require", "debug", "luajava")) {
      assertFails("nonexistent global", "return " + name);
    }
    assertFails("readonly", "rawset(string, 'kept', 1)");
    assertFails("readonly", "getmetatable(_G).kept = 1");
    assertFails("readonly", "getmetatable('').__index.kept = 1");
    assertFails("compiling", "\033Lua");
    assertFails("non local key", "redis.call('set', 'a', 1)");
    assertFails("read-only", "#!lua flags=no-writes\nredis.call('set', 'b', 1)");
  }

  @Test
  void aScriptOfTheFirstVersionPublishesWithoutSeeingTheLocalReceivers() {
    replica.version = MachineVersion.V0;
    List<String> messages = new ArrayList<>();
    replica.database.listen(
        new KeyspaceListener() {
          @Override
          public int published(byte[] channel, byte[] message, boolean sharded, long time) {
            messages.add(Bytes.text(message));
            return 5;
          }
        });
    assertEquals("0", eval("return redis.call('publish', 'c', redis.call('time')[1])"));
    assertEquals("5", replica.run("publish c direct"));
    assertEquals(List.of("1000", "direct"), messages);
  }

  @Test
  void aScriptIsStoredUntilItIsFlushed() throws IOException {
    String sha = replica.call("script", "load", "return #{" + "1,".repeat(30_000) + "}");
    replica.restart();
    assertEquals("30000", replica.call("evalsha", sha.toUpperCase(Locale.ROOT), "0"));
    replica.run("script flush");
    assertTrue(replica.call("evalsha", sha, "0").startsWith("NOSCRIPT"));
  }

  @Test
  void libraryFunctionsWithAnyArgumentsNeverHaltTheGroup() {
    String script =
        """
        local values = {0, -1, 3, 0.5, 2^31, -2^31, 2^63, 1/0, 0/0, '', 'a', '%', '%5.0e%c', '(()', '[^',
          'Lc0', '!i3s', '"\\\\u', '\\221\\255', true, {}, {1, 'a'}, type, cjson.null}
        local skipped = {}
        for name in ('insert rep dump new load loadstring getfenv setfenv gcinfo collectgarbage newproxy'):gmatch('%a+') do
          skipped[name] = true
        end
        local function any() return values[math.random(#values + 1)] end
        for _, library in ipairs({_G, string, table, math, bit, struct, cjson, cmsgpack}) do
          for name, f in pairs(library) do
            if type(f) == 'function' and not skipped[name] and not name:find('^[de][en]code_') then pcall(f, unpack({any(), any(), any(), any()}, 1, math.random(4))) end
          end
        end
        return 'done'
        """;
    for (int i = Integer.getInteger("commands", 300); i > 0; i--) {
      assertEquals("done", eval(script));
    }
  }
}
