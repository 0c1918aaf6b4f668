package io.github.skywalker.examples.journey.server;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.statistics.SlowLog;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.server.tracking.Tracker;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.CommandReport;
import java.util.List;
import java.util.Set;

/**
 * Passes the commands of one connection to the statistics, the slow log, the monitors and the
 * tracking. Thread: any.
 */
final class ClientActivity implements CommandClient {
  /** Monitors do not see these commands, as in Redis. */
  private static final Set<String> ADMINISTRATIVE =
      Set.of("config", "journey", "latency", "monitor", "sentinel", "slowlog");

  private static final Set<String> ADMINISTRATIVE_OF_CLIENT =
      Set.of("kill", "list", "no-evict", "pause", "unblock", "unpause");

  private final Services services;
  private final Statistics statistics;
  private final ClientState client;

  ClientActivity(Services services, ClientState client) {
    this.services = services;
    this.statistics = services.statistics;
    this.client = client;
  }

  @Override
  public long id() {
    return client.globalId();
  }

  Services.ClientName name() {
    return new Services.ClientName(
        client.address(), Ascii.truncate(client.name(), SlowLog.NAME_CHARS, "..."));
  }

  Tracker tracker() {
    return client.tracker();
  }

  /** A command has begun, or is queued in a transaction. */
  void accepted(String name, Request.Call call) {
    if (!services.monitors.isEmpty()
        && !ADMINISTRATIVE.contains(name)
        && !(name.equals("client") && ADMINISTRATIVE_OF_CLIENT.contains(call.keyword(1)))) {
      services.monitors.show(client.database(), client.address(), call.words());
    }
  }

  @Override
  public void calledByScript(int database, byte[][] words) {
    if (!services.monitors.isEmpty()) {
      services.monitors.show(database, "lua", words);
    }
  }

  @Override
  public void read(List<byte[]> keys) {
    client.tracker().read(keys);
  }

  @Override
  public void lookedUp(int hits, int misses) {
    statistics.lookedUp(hits, misses);
  }

  @Override
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    statistics.executed(name, words, nanos, hasFailed);
    if (services.groups.settings().isSlow(nanos) && !name.equals("exec")) {
      services.slowLog.add(CommandReport.abridge(words), nanos, client.address(), client.name());
    }
  }
}
