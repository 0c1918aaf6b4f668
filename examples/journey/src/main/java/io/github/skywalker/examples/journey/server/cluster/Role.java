package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.examples.journey.server.wire.Reply;
import java.util.List;

/** The role that a server reports on one of its ports. It executes writes in any role. */
public sealed interface Role {

  /** Returns the reply to ROLE. */
  Reply describe();

  /** Returns the first lines of the section of INFO for this role. */
  List<String> lines();

  /** The role of every server without a Sentinel port, and otherwise of the named one. */
  record Master() implements Role {
    @Override
    public Reply describe() {
      return Reply.array(List.of(to -> to.bulk("master"), Reply.number(0), Reply.array(List.of())));
    }

    @Override
    public List<String> lines() {
      return List.of("role:master");
    }
  }

  /** A server that names another one as the master, or none. */
  record Replica(String masterHost, int masterPort, boolean isLinked, long offset) implements Role {
    @Override
    public Reply describe() {
      return to -> {
        to.array(5);
        to.bulk("slave");
        to.bulk(masterHost);
        to.number(masterPort);
        to.bulk(isLinked ? "connected" : "connect");
        to.number(offset);
      };
    }

    @Override
    public List<String> lines() {
      return List.of(
          "role:slave",
          "master_host:" + masterHost,
          "master_port:" + masterPort,
          "master_link_status:" + (isLinked ? "up" : "down"),
          "slave_repl_offset:" + offset);
    }
  }

  /** The role on the Sentinel port. */
  record Watcher(String name, String masterAddress, boolean hasMaster, int servers)
      implements Role {
    @Override
    public Reply describe() {
      return Reply.array(List.of(to -> to.bulk("sentinel"), Reply.lines(List.of(name))));
    }

    @Override
    public List<String> lines() {
      return List.of(
          "sentinel_masters:1",
          "master0:name="
              + name
              + (hasMaster ? ",status=ok" : ",status=odown")
              + ",address="
              + masterAddress
              + ",slaves="
              + Math.max(0, servers - 1)
              + ",sentinels="
              + servers);
    }
  }
}
