package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.paxos.backup.BackupSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A server whose groups are backed up through its client port. Not thread-safe. */
public final class RemoteNode implements BackupSource {

  /** The timeout for the checkpoint of one group; large databases take long. */
  private static final int CHECKPOINT_MILLIS = 3_600_000;

  private static final int READ_MILLIS = 60_000;

  private final Servers.Connection server;
  private final String clusterName;
  private final SortedSet<Integer> groups = new TreeSet<>();

  /** The number of the plan of a managed cluster; null in a static one. */
  private final @Nullable String plan;

  /**
   * Asks a server for its cluster and its groups.
   *
   * @throws IOException if the server does not answer, or does not check its backups
   */
  public RemoteNode(Servers.Connection server) throws IOException {
    this.server = server;
    List<Fields> content = Answer.lines(call(READ_MILLIS, "BACKUP"));
    if (content.isEmpty()) {
      throw new IOException("this is not a journey server");
    }
    if (content.get(0).get(BackupRules.CHECKS_MOVE).isEmpty()) {
      throw new IOException("the server is too old; use \"journey backup\" of its own release");
    }
    clusterName = content.get(0).get("cluster").orElse("");
    content.get(0).all("group").forEach(group -> groups.add(Integer.parseInt(group)));
    plan = content.get(0).get(BackupRules.PLAN).orElse(null);
  }

  @Override
  public String clusterName() {
    return clusterName;
  }

  @Override
  public SortedSet<Integer> groups() {
    return plan == null ? groups : new TreeSet<>();
  }

  @Override
  public boolean isManaged() {
    return plan != null;
  }

  @Override
  public long checkpoint(int group) throws IOException {
    Answer answer =
        plan == null
            ? call(CHECKPOINT_MILLIS, "BACKUP", group)
            : call(CHECKPOINT_MILLIS, "BACKUP", group, plan);
    if (answer instanceof Answer.Count instance) {
      return instance.value();
    }
    throw new IOException("the server has not answered with an instance");
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    if (call(READ_MILLIS, "READ", group, instance, file, offset, length)
        instanceof Answer.Bulk piece) {
      return piece.bytes();
    }
    throw new IOException("the server has not answered with data");
  }

  private Answer call(int timeoutMillis, Object... words) throws IOException {
    List<byte[]> bytes = new ArrayList<>(List.of("JOURNEY".getBytes(UTF_8)));
    for (Object word : words) {
      bytes.add(word.toString().getBytes(UTF_8));
    }
    Answer answer = server.call(bytes, timeoutMillis);
    if (answer instanceof Answer.Failure failure) {
      throw new IOException(failure.text());
    }
    return answer;
  }
}
