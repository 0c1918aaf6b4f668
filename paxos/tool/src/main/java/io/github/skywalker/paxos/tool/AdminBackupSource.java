package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import io.github.skywalker.paxos.backup.BackupSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** A node whose groups are backed up through its admin port. Not thread-safe. */
final class AdminBackupSource implements BackupSource {

  private final AdminClient client;
  private final JsonObject content;
  private final PrintWriter out;

  /** The node of a managed cluster that has taken the last checkpoint of each group. */
  private final Map<Integer, Integer> holders = new HashMap<>();

  /** The stamp in the last answer of the node. */
  private String stamp;

  /**
   * Asks the first node that answers for its groups. The whole backup comes through this node. The
   * witness of a static cluster refuses, and is passed over.
   */
  AdminBackupSource(AdminClient client, PrintWriter out) throws IOException {
    AdminAnswer answer;
    do {
      answer = client.send(true, "/backup/content", Map.of(), AdminClient.READ_TIME);
    } while (answer.statusCode() == HttpURLConnection.HTTP_CONFLICT && client.avoid(answer));
    this.content = AdminClient.json(answer, "groups");
    this.stamp = stampIn(content);
    this.client = client;
    this.out = out;
    client.stayWith(answer);
    out.println(
        (isManaged()
                ? "Copying the groups of the cluster through the node at "
                : "Copying the groups of the node at ")
            + answer.uri().getAuthority());
    out.flush();
  }

  @Override
  public String clusterName() {
    return content.get("cluster").getAsString();
  }

  @Override
  public SortedSet<Integer> groups() {
    return ids("groups");
  }

  @Override
  public SortedSet<Integer> otherGroups() {
    return ids("otherGroups");
  }

  @Override
  public boolean isManaged() {
    return content.get("managed").getAsBoolean();
  }

  private SortedSet<Integer> ids(String field) {
    SortedSet<Integer> ids = new TreeSet<>();
    content.getAsJsonArray(field).forEach(id -> ids.add(id.getAsInt()));
    return ids;
  }

  private static String stampIn(JsonObject answer) {
    return answer.has("stamp") ? answer.get("stamp").getAsString() : "";
  }

  @Override
  public String stamp() {
    return stamp;
  }

  @Override
  public long checkpoint(int group) throws IOException {
    AdminAnswer answer =
        Waiting.during(
            "The checkpoint of group " + group,
            out,
            () ->
                client.send(
                    true, "/backup/checkpoint", Map.of("group", group), AdminClient.CHANGE_TIME));
    JsonObject taken = AdminClient.json(answer, "instance");
    stamp = stampIn(taken);
    if (taken.has("node")) {
      holders.put(group, taken.get("node").getAsInt());
    }
    return taken.get("instance").getAsLong();
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    Map<String, Object> piece =
        new HashMap<>(
            Map.of(
                "group",
                group,
                "instance",
                instance,
                "file",
                file,
                "offset",
                offset,
                "length",
                length));
    Integer holder = holders.get(group);
    if (holder != null) {
      piece.put("node", holder);
    }
    AdminAnswer answer = client.send(true, "/backup/piece", piece, AdminClient.READ_TIME);
    if (answer.statusCode() != 200) {
      throw AdminClient.refusal(answer);
    }
    return answer.body();
  }
}
