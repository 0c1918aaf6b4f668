package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.LocalNode;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The program of one site with a node of the library. */
public final class SkywalkerSite {

  private SkywalkerSite() {}

  public static void main(String[] arguments) throws IOException {
    NodeProcess.serve(SkywalkerSite::startNode, System.in, System.out);
  }

  private static Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    List<Site> sites = Site.parse(addresses);
    List<Member> members = new ArrayList<>();
    for (Site site : sites) {
      members.add(new Member(members.size() + 1, Site.HOST, site.relayPort()));
    }
    return new LocalNode(
        NodeOptions.builder().listen(sites.get(id - 1).nodeAddress()),
        members.get(id - 1),
        members,
        work,
        directory,
        group -> group.balanceMaster(false));
  }
}
