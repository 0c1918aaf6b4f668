package io.github.skywalker.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.LevelDbIndex;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.ThreadLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A process that only writes to a log, for tests that kill it or make its disk fail. It prints
 * {@code ok GROUP INSTANCE} when an append is on disk. When the log accepts no more records, it
 * prints {@code failed REASON} and ends with status 3.
 */
public final class LogProcess {

  static final int GROUPS = 3;
  public static final int FAILED = 3;

  /** The maximum number of concurrent appends. */
  private static final int IN_FLIGHT = 20;

  private LogProcess() {}

  /** Returns the value of an instance. The bytes depend on the group and the instance. */
  public static LogRecord value(int group, long instance, int bytes) {
    byte[] body = new byte[bytes];
    Arrays.fill(body, (byte) (instance * 31 + group));
    byte[] head = (group + "/" + instance).getBytes(US_ASCII);
    return new LogRecord(group, LogRecord.Kind.VALUE, instance, head, body);
  }

  /**
   * Starts the process.
   *
   * @param wrapper the command that starts it, or an empty list
   * @param values the total number of values that it writes
   * @param kept the number of newest values that each group keeps
   */
  public static Process start(
      List<String> wrapper, Path data, long reserveBytes, int valueBytes, long values, long kept)
      throws IOException {
    return Jvm.of(LogProcess.class, data, reserveBytes, valueBytes, values, kept)
        .options("-Xmx128m", "-XX:+UseSerialGC")
        .wrapper(wrapper)
        .builder()
        .redirectError(ProcessBuilder.Redirect.appendTo(data.resolveSibling("stderr").toFile()))
        .start();
  }

  /**
   * Reads the output until the process ends or reports an error, or until {@code atMost} appends
   * are acknowledged. Adds the highest acknowledged instance of each group to the map. Returns the
   * last line, or an empty string at the end.
   */
  static String follow(BufferedReader said, Map<Integer, Long> acknowledged, int atMost)
      throws IOException {
    int count = 0;
    String line = said.readLine();
    while (line != null) {
      if (line.startsWith("failed ")) {
        return line;
      }
      String[] words = line.split(" ", -1);
      if (words.length == 3 && words[0].equals("ok")) {
        acknowledged.merge(Integer.parseInt(words[1]), Long.parseLong(words[2]), Math::max);
        count++;
      }
      if (count >= atMost) {
        return line;
      }
      line = said.readLine();
    }
    return "";
  }

  /** Ends this process when the process that has started it ends, which closes the input. */
  private static void endWithParent() {
    Thread watch =
        new Thread(() -> {
          try {
            while (System.in.read() >= 0) {}
          } catch (IOException gone) {
            // Reading fails too when the other process has ended.
          }
          Runtime.getRuntime().halt(1);
        });
    watch.setDaemon(true);
    watch.start();
  }

  public static void main(String[] arguments) throws Exception {
    endWithParent();
    Path data = Path.of(arguments[0]);
    long reserveBytes = Long.parseLong(arguments[1]);
    int valueBytes = Integer.parseInt(arguments[2]);
    long values = Long.parseLong(arguments[3]);
    long kept = Long.parseLong(arguments[4]);
    ThreadLoop background = new ThreadLoop("background", Clock.SYSTEM);
    Journal journal;
    try {
      NodeDirectory directory =
          NodeDirectory.open(new FileDisk(), data, "cluster", 1, new byte[] {1, 2, 3});
      journal =
          Journal.open(
              new FileDisk(),
              directory.logDirectory(),
              directory.dataId(),
              new JournalOptions(64 << 10, reserveBytes, directory.hasLog()),
              background,
              LevelDbIndex.open(data.resolve("index"), reserveBytes),
              Progress.silent());
      directory.noteLog();
    } catch (IOException e) {
      System.out.println("failed at opening: " + e.getMessage());
      System.exit(FAILED);
      return;
    }
    LogWriter writer =
        new LogWriter(
            journal,
            new ThreadLoop("log", Clock.SYSTEM),
            Clock.SYSTEM,
            (records, bytes, nanos) -> {},
            LogWriter.DEFAULT_MAX_BATCH_BYTES);
    Semaphore room = new Semaphore(IN_FLIGHT);
    long[] next = new long[GROUPS];
    for (int group = 0; group < GROUPS; group++) {
      next[group] = Math.max(journal.last(group), journal.cleanedUpTo(group));
    }
    for (long i = 0; i < values; i++) {
      acquire(room, 1, writer);
      int group = (int) (i % GROUPS);
      long instance = ++next[group];
      List<LogRecord> records = new ArrayList<>();
      records.add(value(group, instance, valueBytes));
      if (instance % 10 == 0 && instance > kept) {
        records.add(JournalFixture.clean(group, instance - kept));
      }
      writer.append(records, completion(group, instance, room));
    }
    acquire(room, IN_FLIGHT, writer);
    JournalFixture.close(writer);
    System.exit(0);
  }

  /** Waits until appends have completed. Ends this process if the disk has no space for them. */
  private static void acquire(Semaphore room, int appends, LogWriter writer)
      throws InterruptedException {
    while (!room.tryAcquire(appends, 10, TimeUnit.MILLISECONDS)) {
      String lackOfSpace = writer.lackOfSpace();
      if (lackOfSpace != null) {
        System.out.println("failed " + lackOfSpace);
        System.exit(FAILED);
      }
    }
  }

  private static LogWriter.Completion completion(int group, long instance, Semaphore room) {
    return new LogWriter.Completion() {
      @Override
      public void synced() {
        System.out.println("ok " + group + " " + instance);
        room.release();
      }

      @Override
      public void failed(IOException why) {
        System.out.println("failed " + why.getMessage());
        System.exit(FAILED);
      }
    };
  }
}
