package io.github.skywalker.examples.torture.service.saber;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.service.AdminPort;
import java.io.IOException;
import java.util.regex.Pattern;

/** Asks the admin page of a node for the facts that the protocol of ZooKeeper lacks. */
record AdminPage(Addresses addresses, int node, int answerMillis) {

  /** The beginnings of the problems of a group that has halted or does not vote. */
  private static final Pattern HALTED =
      Pattern.compile("halted on this node|this node does not vote: |this node refuses proposals");

  GroupStatus status() throws IOException {
    JsonObject report =
        JsonParser.parseString(get("/groups?first=0&node=" + node)).getAsJsonObject();
    if (!report.has("groups") || report.getAsJsonArray("groups").isEmpty()) {
      throw new IOException("node " + node + " reports " + report);
    }
    JsonObject group = report.getAsJsonArray("groups").get(0).getAsJsonObject();
    int master = group.get("master").getAsInt();
    long applied = group.get("chosenUpTo").getAsLong() - group.get("lag").getAsLong();
    String problem = group.get("problem").getAsString();
    return new GroupStatus(
        0,
        group.get("chosenUpTo").getAsLong(),
        group.getAsJsonArray("members").asList().stream().map(JsonElement::getAsInt).toList(),
        master,
        master == node && problem.isEmpty(),
        applied,
        group.get("pending").getAsInt(),
        HALTED.matcher(problem).find() ? problem : "");
  }

  /** Returns the value of a metric in the page {@code /metrics}. */
  static long metric(String metrics, String name) {
    String line =
        metrics
            .lines()
            .filter(each -> each.startsWith(name + "{"))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("The metric " + name + " is missing"));
    return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
  }

  String get(String path) throws IOException {
    return port().get(path);
  }

  /** Asks the master to hand over. */
  void transfer(int successor, String token) throws IOException {
    port().post("/actions/transfer?group=0&node=" + successor, token);
  }

  private AdminPort port() {
    return new AdminPort(addresses, node, answerMillis);
  }
}
