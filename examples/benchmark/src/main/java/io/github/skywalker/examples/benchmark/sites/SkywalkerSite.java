package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.LocalClient;
import io.github.skywalker.examples.benchmark.system.LocalNode;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The program of one site with a node of the library. The site after the last one has a client. */
public final class SkywalkerSite {

  private SkywalkerSite() {}

  public static void main(String[] arguments) throws IOException {
    NodeProcess.serve(SkywalkerSite::startNode, System.in, System.out);
  }

  private static Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    List<Site> sites = Site.parse(addresses);
    if (id > sites.size()) {
      return new LocalClient(
          sites.stream().map(site -> Site.HOST + ":" + site.relayPort()).toList(), work);
    }
    List<Member> members = new ArrayList<>();
    for (Site site : sites) {
      members.add(new Member(members.size() + 1, Site.HOST, site.relayPort()));
    }
    return new LocalNode(
        NodeOptions.builder().mayFound(true).listen(sites.get(id - 1).nodeAddress()),
        members.get(id - 1),
        members,
        work,
        directory,
        group -> group.balanceMaster(false));
  }
}
