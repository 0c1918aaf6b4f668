package io.github.skywalker.examples.journey.importer;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.primitives.Ints;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Router;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.rdb.RdbException;
import io.github.skywalker.examples.journey.rdb.RdbFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks snapshots, writes their keys to a cluster, and compares the result. Not thread-safe. */
public final class Importer {

  private static final String NOTHING_WRITTEN = "Nothing was written.";

  /** The progress after which all answers are awaited. A failure repeats at most this much. */
  private static final int STRETCH_KEYS = 1000;

  private static final int STRETCH_BYTES = 4 << 20;

  /** An import ends after both this many failures and this time without progress. */
  private static final int PATIENCE_FAILURES = 5;

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final int PAUSE_MILLIS = 250;

  /**
   * The choices of the user.
   *
   * @param databases the database of the cluster for each database to import; empty to import all
   *     of them under their numbers
   * @param replaces whether the cluster may have keys
   * @param skipsUnsupported whether to leave out the keys that journey cannot read or store
   */
  public record Options(
      Map<Integer, Integer> databases, boolean replaces, boolean skipsUnsupported) {}

  private interface Action {
    void run() throws IOException;
  }

  private interface KeyAction {
    void run(KeyTransfer transfer, RdbFile file) throws IOException;
  }

  private final Target target;
  private final Options options;
  private final Progress progress;
  private final LongSupplier nanoTime;
  private final Router.Pause pause;

  private final Findings unsupported = new Findings();
  private final Findings differences = new Findings();
  private final Set<Integer> usedDatabases = new TreeSet<>();

  /** The places of the values that journey cannot store, in each snapshot. */
  private final SetMultimap<Snapshot, Long> skipped = HashMultimap.create();

  /** The keys that the present step has finished, and those that it found expired. */
  private long keys;

  private long expired;

  public Importer(
      Target target,
      Options options,
      Progress progress,
      LongSupplier nanoTime,
      Router.Pause pause) {
    this.target = target;
    this.options = options;
    this.progress = progress;
    this.nanoTime = nanoTime;
    this.pause = pause;
  }

  /** Connects to the cluster, and fails unless it can take an import. */
  public void prepare() throws IOException, InterruptedException {
    target.connect();
    repeat(this::checkCluster);
  }

  private void checkCluster() throws IOException {
    byte[] probe = Bytes.of("journey import");
    target.add(
        0,
        probe,
        Words.of("DUMP", probe),
        0,
        answer -> {
          if (answer instanceof Answer.Failure failure) {
            throw new IOException("The cluster cannot take an import: " + failure.text());
          }
        });
    target.flush();
    if (!options.replaces()) {
      for (String name : Words.info(target.call(Words.of("INFO", "keyspace"))).keySet()) {
        Integer database = name.startsWith("db") ? Ints.tryParse(name.substring(2)) : null;
        if (database != null
            && (options.databases().isEmpty() || options.databases().containsValue(database))) {
          throw new IOException(
              "Database "
                  + database
                  + " of the cluster has keys. Give --replace to overwrite those that the source"
                  + " has too. "
                  + NOTHING_WRITTEN);
        }
      }
    }
  }

  /**
   * Imports snapshots.
   *
   * @throws IOException if a snapshot or the cluster fails, or if the comparison finds a difference
   */
  public void run(List<Snapshot> snapshots) throws IOException, InterruptedException {
    for (Snapshot snapshot : snapshots) {
      check(snapshot);
    }
    checkUnsupported();
    repeat(this::checkDatabases);
    progress.say("Checked " + Progress.count(keys, "key") + ".");
    try {
      pass("Writing", snapshots, KeyTransfer::write);
    } catch (IOException failure) {
      throw new IOException(
          failure.getMessage()
              + System.lineSeparator()
              + "The import is incomplete. Remove the cause, and repeat it with --replace.",
          failure);
    }
    progress.say("Wrote " + counted() + ".");
    pass("Comparing", snapshots, KeyTransfer::compare);
    if (differences.count() > 0) {
      throw new IOException(
          "The cluster differs from the source in "
              + Progress.count(differences.count(), "key")
              + ". Did clients change them, or did the cluster evict them?"
              + differences.lines());
    }
    progress.say("Compared " + counted() + ": the values and expiry times are equal.");
  }

  private String counted() {
    return Progress.count(keys, "key")
        + (expired == 0 ? "" : String.format(Locale.ROOT, ", without %,d that expired", expired));
  }

  private void check(Snapshot snapshot) throws IOException {
    try (RdbFile file = RdbFile.open(snapshot.path())) {
      file.verifyChecksum();
      checkKeys(snapshot, file);
      if (file.libraries() > 0) {
        progress.say(snapshot.origin() + " has functions, which are left out.");
      }
    } catch (RdbException damaged) {
      throw new IOException(
          snapshot.origin()
              + " cannot be imported: "
              + damaged.getMessage()
              + ". "
              + NOTHING_WRITTEN,
          damaged);
    }
  }

  private void checkKeys(Snapshot snapshot, RdbFile file) throws IOException {
    RdbFile.Key key = null;
    try {
      while ((key = file.next()) != null) {
        String content = checkValue(file, key);
        Integer database = databaseOf(key);
        if (database != null && content != null) {
          unsupported.add(key, content);
          skipped.put(snapshot, key.offset());
        } else if (database != null) {
          usedDatabases.add(database);
          progress.update("Checking", file, ++keys);
        }
        key = null;
      }
    } catch (RdbException damaged) {
      String place = key == null ? "" : ", in the key " + Words.show(key);
      throw new RdbException(damaged.getMessage() + ", near byte " + file.position() + place);
    }
  }

  /** Reads a value. Returns the reason why it cannot be imported; null if it can. */
  private static @Nullable String checkValue(RdbFile file, RdbFile.Key key) throws IOException {
    try {
      ValueCheck value = new ValueCheck();
      file.read(key, value);
      if (file.unsupported() == null && value.repeatsMember()) {
        throw RdbException.repeatedMember();
      }
      return file.unsupported();
    } catch (RdbException damaged) {
      file.skip(key);
      return "a value that cannot be read, because " + damaged.getMessage();
    }
  }

  /** Returns the database of the cluster for a key; null if the key is not imported. */
  private @Nullable Integer databaseOf(RdbFile.Key key) {
    return options.databases().isEmpty()
        ? Integer.valueOf(key.database())
        : options.databases().get(key.database());
  }

  private void checkUnsupported() throws IOException {
    if (unsupported.count() > 0) {
      String count = Progress.count(unsupported.count(), "key");
      if (!options.skipsUnsupported()) {
        throw new IOException(
            "journey cannot store "
                + count
                + ". Give --skip-unsupported to import the others. "
                + NOTHING_WRITTEN
                + unsupported.lines());
      }
      progress.say("Leaving out " + count + " that journey cannot store:" + unsupported.lines());
    }
  }

  private void checkDatabases() throws IOException {
    for (int database : usedDatabases) {
      String refusal = target.refusalOf(database);
      if (refusal != null) {
        throw new IOException(
            "The cluster has no database "
                + database
                + " ("
                + refusal
                + "). Choose the databases with --db, for example --db "
                + database
                + ":0. "
                + NOTHING_WRITTEN);
      }
    }
  }

  /** Applies an action to all keys that are imported. */
  private void pass(String step, List<Snapshot> snapshots, KeyAction action)
      throws IOException, InterruptedException {
    keys = 0;
    expired = 0;
    for (Snapshot snapshot : snapshots) {
      try (RdbFile file = RdbFile.open(snapshot.path())) {
        target.onBatch(() -> progress.update(step, file, keys));
        Stretch stretch = new Stretch(file, skipped.get(snapshot), action);
        while (!stretch.isLast) {
          repeat(stretch::run);
        }
      }
    }
  }

  /** The keys from the last place in a file up to which the cluster has answered. */
  private final class Stretch {
    private final RdbFile file;
    private final Set<Long> skippedValues;
    private final KeyAction action;
    private RdbFile.Mark start;
    boolean isLast;

    Stretch(RdbFile file, Set<Long> skippedValues, KeyAction action) {
      this.file = file;
      this.skippedValues = skippedValues;
      this.action = action;
      this.start = file.mark();
    }

    /** Handles the next keys, and moves the start behind them. */
    void run() throws IOException {
      file.reset(start);
      List<KeyTransfer> transfers = new ArrayList<>();
      RdbFile.Key key;
      while ((key = file.next()) != null) {
        Integer database = databaseOf(key);
        if (database == null || skippedValues.contains(key.offset())) {
          file.skip(key);
        } else {
          KeyTransfer transfer = new KeyTransfer(key, target, database);
          transfers.add(transfer);
          action.run(transfer, file);
        }
        if (transfers.size() == STRETCH_KEYS || file.position() - start.offset() > STRETCH_BYTES) {
          break;
        }
      }
      target.flush();
      transfers.forEach(Importer.this::count);
      start = file.mark();
      isLast = key == null;
    }
  }

  private void count(KeyTransfer transfer) {
    if (transfer.isGone()) {
      expired++;
      return;
    }
    keys++;
    String difference = transfer.difference();
    if (difference != null) {
      differences.add(transfer.key, difference);
    }
  }

  /** Runs an action until the cluster has answered all its commands. */
  private void repeat(Action action) throws IOException, InterruptedException {
    long start = 0;
    for (int failures = 0; ; failures++) {
      try {
        action.run();
        return;
      } catch (Target.Interruption failure) {
        start = failures == 0 ? nanoTime.getAsLong() : start;
        if (failures >= PATIENCE_FAILURES && nanoTime.getAsLong() - start > PATIENCE_NANOS) {
          throw new IOException(
              "The cluster does not answer (" + failure.getMessage() + ").", failure);
        }
        progress.update(() -> "Waiting for the cluster (" + failure.getMessage() + ")");
        target.changeServer();
        pause.millis(PAUSE_MILLIS);
      }
    }
  }
}
