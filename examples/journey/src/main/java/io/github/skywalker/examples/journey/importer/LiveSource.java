package io.github.skywalker.examples.journey.importer;

import com.google.common.collect.ImmutableSet;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A running server or cluster of Redis or Valkey. Its snapshots are deleted when it is closed. */
public final class LiveSource implements Closeable {

  private final InetSocketAddress seed;
  private final SourceAccess access;
  private final Path directory;
  private final Progress progress;
  private final List<Path> files = new ArrayList<>();

  /** The state of each server after its snapshot. */
  private final Map<InetSocketAddress, Changes> saved = new LinkedHashMap<>();

  /** The changes that a server has counted since it last saved its own file. */
  private record Changes(String lastSave, long count) {

    static Changes of(SourceServer server) throws IOException {
      Map<String, String> info = Words.info(server.call("INFO", "persistence"));
      return new Changes(
          info.get("rdb_saves") + " " + info.get("rdb_last_save_time"),
          Long.parseLong(info.getOrDefault("rdb_changes_since_last_save", "0")));
    }

    boolean isAfter(Changes earlier) {
      return count > (lastSave.equals(earlier.lastSave) ? earlier.count : 0);
    }
  }

  private interface Use<T> {
    T apply(SourceServer server) throws IOException;
  }

  /** Creates a source whose snapshots go into a directory. */
  public LiveSource(
      InetSocketAddress seed, SourceAccess access, Path directory, Progress progress) {
    this.seed = seed;
    this.access = access;
    this.directory = directory;
    this.progress = progress;
  }

  /** Saves the server, or each master if the server belongs to a cluster. */
  public List<Snapshot> save() throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    for (InetSocketAddress address : use(seed, this::masters)) {
      Path file = Files.createTempFile(directory, "journey-import-", ".rdb");
      file.toFile().deleteOnExit();
      files.add(file);
      snapshots.add(use(address, server -> save(server, address, file)));
      saved.put(address, use(address, Changes::of));
    }
    return snapshots;
  }

  private Snapshot save(SourceServer server, InetSocketAddress address, Path file)
      throws IOException {
    // Only the line of the server itself shows the slots that it sends or receives.
    if (Words.text(server.call("CLUSTER", "NODES")).matches("(?s).*\\[\\d+-[<>]-.*")) {
      throw new IOException("it is moving slots; repeat the import when the move has ended");
    }
    server.save(file);
    String name = Addresses.show(address);
    progress.say("Received " + Progress.count(Files.size(file), "byte") + " from " + name + ".");
    return new Snapshot(file, "The snapshot of " + name);
  }

  private Set<InetSocketAddress> masters(SourceServer server) throws IOException {
    Map<String, String> info = Words.info(server.call("INFO"));
    if ("sentinel".equals(info.getOrDefault("redis_mode", info.get("server_mode")))) {
      throw new IOException("it is a sentinel; give the address of the master");
    }
    Answer slots = "0".equals(info.get("cluster_enabled")) ? null : server.call("CLUSTER", "SLOTS");
    if (slots == null
        || (slots instanceof Answer.Failure && !info.containsKey("cluster_enabled"))) {
      return Set.of(seed);
    }
    List<SlotRange> ranges = SlotRange.parse(slots, seed);
    int served = ranges.stream().mapToInt(range -> range.last() - range.first() + 1).sum();
    if (served != Slots.COUNT) {
      throw new IOException(
          "it belongs to a cluster, but names masters for only "
              + served
              + " of the "
              + Slots.COUNT
              + " slots. "
              + Words.text(slots));
    }
    return ranges.stream().map(SlotRange::master).collect(ImmutableSet.toImmutableSet());
  }

  /** Prints a warning for each server that has counted changes since its snapshot. */
  public void reportChanges() {
    saved.forEach((address, earlier) -> {
      try {
        if (use(address, Changes::of).isAfter(earlier)) {
          progress.say(
              "Warning: "
                  + Addresses.show(address)
                  + " has changed since its snapshot. These changes are not imported.");
        }
      } catch (IOException unreachable) {
        progress.say("Warning: later changes are unknown. " + unreachable.getMessage());
      }
    });
  }

  private <T> T use(InetSocketAddress address, Use<T> use) throws IOException {
    try (SourceServer server = new SourceServer(address, access, progress)) {
      return use.apply(server);
    } catch (IOException failure) {
      throw new IOException(
          "The source " + Addresses.show(address) + " cannot be read: " + failure.getMessage(),
          failure);
    }
  }

  @Override
  public void close() throws IOException {
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }
}
