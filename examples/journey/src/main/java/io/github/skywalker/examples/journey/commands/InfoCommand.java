package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The command INFO of scripts. It has only the fields that are equal on all replicas, and they
 * describe the group of the script. The server answers the INFO of a client.
 */
final class InfoCommand {

  private static final List<String> LOCAL_SECTIONS =
      List.of("clients", "stats", "cpu", "commandstats", "errorstats", "latencystats");
  private static final List<String> ALL_SECTIONS = List.of("default", "all", "everything");

  private InfoCommand() {}

  static void define(DataCommands table) {
    table.add("info", -1, InfoCommand::answer).local().noKeys().since(MachineVersion.V1);
  }

  private static void answer(Call call) {
    List<String> wanted = IntStream.range(1, call.size()).mapToObj(call::option).toList();
    call.requireWithinLimit(
        Collections.disjoint(wanted, LOCAL_SECTIONS),
        "ERR this section of INFO differs between the servers; ask for it outside the script");
    boolean isAll = wanted.isEmpty() || !Collections.disjoint(wanted, ALL_SECTIONS);
    StringBuilder text = new StringBuilder();
    sections(call)
        .forEach((name, lines) -> {
          if (isAll || wanted.contains(name.toLowerCase(Locale.ROOT))) {
            text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
            lines.forEach(line -> text.append(line).append("\r\n"));
          }
        });
    call.keys.countWork(100);
    call.out.text(text.toString());
  }

  private static Map<String, List<String>> sections(Call call) {
    boolean isCluster = call.runner.isClusterMode();
    Usage usage = call.keys.summary().usage();
    Map<String, List<String>> sections = new LinkedHashMap<>();
    sections.put(
        "Server",
        List.of(
            "redis_version:7.0.15",
            "redis_mode:" + (isCluster ? "cluster" : "standalone"),
            "arch_bits:64"));
    List<String> memory = new ArrayList<>();
    memory.add("used_memory:" + usage.usedBytes());
    memory.add("used_memory_dataset:" + usage.datasetBytes());
    if (call.keys.scripts().isBounded()) { // A script can store the text.
      memory.add("used_memory_scripts:" + usage.scripts().bytes());
      memory.add("number_of_cached_scripts:" + usage.scripts().count());
    }
    memory.add("maxmemory:" + call.keys.settings().text(Setting.MAXMEMORY));
    memory.add("maxmemory_policy:" + call.keys.settings().text(Setting.MAXMEMORY_POLICY));
    sections.put("Memory", memory);
    sections.put("Persistence", List.of("loading:0"));
    sections.put("Replication", List.of("role:master", "connected_slaves:0"));
    sections.put("Cluster", List.of("cluster_enabled:" + (isCluster ? 1 : 0)));
    List<String> databases = new ArrayList<>();
    usage.databases().forEach(used -> databases.add(used.describe()));
    sections.put("Keyspace", databases);
    return sections;
  }
}
