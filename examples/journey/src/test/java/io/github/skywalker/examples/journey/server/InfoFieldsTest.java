package io.github.skywalker.examples.journey.server;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.server.statistics.MemoryReport;
import io.github.skywalker.examples.journey.store.RedisProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class InfoFieldsTest {

  /** The fields of Redis about parts that journey lacks. The page on statistics lists the parts. */
  private static final String OMITTED =
      String.join(
          "|",
          "redis_git.*|redis_build_id|gcc_version|.*_api|monotonic_clock|process_supervised|executable|config_file",
          ".*hz|lru_clock|io_thread.*|.*_main_thread|.*_children|cluster_connections",
          "client_recent.*|clients_in_timeout_table|reply_buffer.*",
          "allocator.*|rss_overhead.*|mem_.*|used_memory_(overhead|startup)|.*defrag.*|lazyfree.*",
          "used_memory_(lua|vm|functions|scripts_eval).*|number_of_(functions|libraries)",
          "rdb_(last|current|saves).*|aof_(last|current|rewrites).*|current_(cow|save).*|.*fork.*",
          ".*_repl_(input|output)_bytes|.*_repl_kbps|sync_.*|master_replid.*|second_repl_offset|repl_backlog.*",
          "slave_.*|unexpected_error_replies|migrate_cached_sockets|dump_payload_sanitizations",
          "expired_(stale|time).*|expire_cycle.*|.*_eviction_exceeded_time");

  @Test
  @Tag("extended")
  void eachFieldOfRedisIsPresentInItsSectionOrConcernsAPartThatJourneyLacks(@TempDir Path directory)
      throws IOException {
    try (RedisProcess redis = new RedisProcess(directory);
        RawClient real = RawClient.local(redis.port);
        FakeServer server = FakeServer.startWithoutSlots(directory)) {
      RawClient own = server.connect();
      for (String section :
          List.of(
              "server",
              "clients",
              "memory",
              "persistence",
              "stats",
              "replication",
              "cpu",
              "modules",
              "cluster")) {
        Map<String, String> present = fields(own.call("INFO " + section).lines());
        List<String> missing =
            fields(real.call("INFO " + section).lines()).keySet().stream()
                .filter(field -> !present.containsKey(field) && !field.matches(OMITTED))
                .toList();
        assertEquals(List.of(), missing, section);
      }
    }
  }

  @Test
  void thePeakOfASampleStaysAndSizesHaveTheUnitsOfRedis() {
    AtomicLong used = new AtomicLong(3 << 19);
    MemoryReport report =
        new MemoryReport(
            () -> List.of(new Usage(used.get(), false, 0, List.of(), Usage.Scripts.NONE)));
    report.sample();
    used.set(1023);

    Map<String, String> fields = fields(report.describe(5L << 30).stream());

    assertEquals("1023B", fields.get("used_memory_human"));
    assertEquals("1572864", fields.get("used_memory_peak"));
    assertEquals("1.50M", fields.get("used_memory_peak_human"));
    assertEquals("0.07%", fields.get("used_memory_peak_perc"));
    assertEquals("0B", fields.get("used_memory_scripts_human"));
    assertEquals("5.00G", fields.get("maxmemory_human"));
  }

  private static Map<String, String> fields(Stream<String> lines) {
    return lines
        .filter(line -> line.contains(":"))
        .map(line -> line.split(":", 2))
        .collect(toMap(pair -> pair[0], pair -> pair[1]));
  }
}
