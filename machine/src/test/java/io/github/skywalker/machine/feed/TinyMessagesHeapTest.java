package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.SpillFiles;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process with a heap of 48 MB holds two million messages. Rule Q12. */
@Tag("extended")
@Tag("real-time")
final class TinyMessagesHeapTest {
  private static final int GROUPS = 20;
  private static final int MESSAGES = 100_000;

  @TempDir Path directory;

  @Test
  void theyAreSentCapturedAndRestored() throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-cp",
                System.getProperty("java.class.path"),
                Senders.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, child.waitFor(), output);
    } finally {
      child.destroyForcibly();
    }
  }

  static final class Senders {
    private Senders() {}

    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0]);
      Disk disk = new FileDisk();
      SpillStore store =
          new SpillStore(
              4 << 20, new SpillFiles(disk, directory.resolve("spill"), 0, Runnable::run));
      List<FeedState> feeds = new ArrayList<>();
      List<Checkpoint.Snapshot> snapshots = new ArrayList<>();
      for (int group = 0; group < GROUPS; group++) {
        FeedDirectory events = new FeedDirectory(GroupCheckpoints.open(disk, directory, group));
        FeedFiles files = new FeedFiles(events, new BlockCache(), damage -> {});
        FeedState feed = new FeedState(new SpillingHost(files, store, store));
        Effects effects = feed.begin(FullTargets.NONE);
        for (int i = 0; i < MESSAGES; i++) {
          effects.send("target" + i % 20, new byte[8]);
        }
        feed.end(1, 1, FeedOptions.DEFAULT);
        feeds.add(feed);
        snapshots.add(feed.capture());
      }
      for (int group = 0; group < GROUPS; group++) {
        Path checkpoint = Files.createDirectory(directory.resolve("checkpoint" + group));
        try (Checkpoint.Snapshot snapshot = snapshots.get(group)) {
          snapshot.writeTo(checkpoint);
        }
        feeds.get(group).restore(disk, checkpoint);
        assertEquals(MESSAGES / 20, feeds.get(group).sent().unanswered().get("target7"));
      }
    }
  }
}
