package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.machine.tables.StoredKeys;
import io.github.skywalker.paxos.admin.data.CommandText;
import io.github.skywalker.paxos.admin.data.StateReads;
import io.github.skywalker.paxos.backup.BackupManifest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code restore-key}. */
@Command(
    name = "restore-key",
    mixinStandardHelpOptions = true,
    description = {
      "Sets the rows and timers of one key back to a time or a backup, while all other keys serve."
          + " It first prints the changes, and asks. Needs the token.",
      "The commands of the key are refused while it is restored. Its queries see all changes or"
          + " none. A later restore-key can undo this one."
    },
    footer = {
      "",
      "Examples:",
      "  skywalker restore-key bank tenant-7 --before 2030-12-31T23:59:00.500Z",
      "  skywalker restore-key bank tenant-7 --backup monday --as tenant-7-monday"
    })
final class RestoreKeyCommand extends DataCommand {
  /** A key that gets the rows of another one waits for the replies to its messages of this time. */
  private static final Duration RECENT = Duration.ofMinutes(10);

  @Parameters(index = "0", paramLabel = "NAME", description = "a group, or the name of shards")
  private String name = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "the key, such as a tenant")
  private String key = "";

  @Option(
      names = "--before",
      paramLabel = "TIME",
      converter = PastTime.class,
      description = "undoes all changes from this time on, " + PastTime.FORMS)
  private @Nullable Instant before;

  @Option(
      names = "--backup",
      paramLabel = "DIRECTORY",
      description = "takes the rows from this backup")
  private @Nullable Path backup;

  @Option(
      names = "--as",
      paramLabel = "OTHER",
      description =
          "replaces the rows of this other key, and leaves KEY as it is. Only the first field of"
              + " each row's key is changed.")
  private @Nullable String other;

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description = "the most printed rows and messages; default: 20")
  private int limit = 20;

  @Option(names = "--dry-run", description = "only prints the changes")
  private boolean isDry;

  @Option(
      names = {"-y", "--yes"},
      description = "restores without a question")
  private boolean isConfirmed;

  /** Reads the answer to a question; null if nobody can be asked. */
  private final @Nullable UnaryOperator<String> user;

  RestoreKeyCommand(@Nullable UnaryOperator<String> user) {
    this.user = user;
  }

  @Override
  int run() throws IOException {
    if ((before == null) == (backup == null)) {
      throw new IllegalArgumentException("Give either --before TIME or --backup DIRECTORY");
    } else if (limit < 0) {
      throw new IllegalArgumentException("--limit must be at least 0; got " + limit);
    }
    RemoteKey source = new RemoteKey(this, name, key);
    RemoteKey target = other == null ? source : new RemoteKey(this, name, other);
    boolean isCopy = !Arrays.equals(source.bytes, target.bytes);
    Instant time = before != null ? before : BackupManifest.read(backup).began();
    String when =
        (before != null ? "before " : "in the backup of ") + CommandText.time(time.toEpochMilli());
    String origin = (isCopy ? "the key " + key + " " : "") + when;
    Instant since = isCopy ? PastTime.ago(RECENT) : time;
    KeyRestore restore = new KeyRestore(target, since.toEpochMilli(), before != null && !isCopy);
    if (backup != null) {
      readBackup(backup, source, restore.plan);
    } else if (isCopy) {
      restore.copy(source, time.toEpochMilli());
    }
    if (isCopy && !restore.plan.hasRows()) { // A mistyped key must not erase the other one.
      throw new IOException(
          printable(
              String.format(
                  "The key %s has no rows or timers %s, so nothing was changed. Check its"
                      + " spelling.",
                  key, when)));
    }
    restore.preview();

    RestoreReport planned = report(restore, target, isCopy);
    String subject = "The key " + printable(target.word) + " in " + printable(target.place.group());
    String rows = " the rows and timers of " + (isCopy ? "" : "its state ") + printable(origin);
    if (restore.changes.isEmpty()) {
      print(answer(planned, false), subject + " has" + rows + " already.\n");
      return 0;
    }
    String preview =
        subject
            + " will get"
            + rows
            + ": "
            + planned.summary()
            + ".\n"
            + planned.changesText()
            + planned.messagesText()
            + (isCopy || restore.knowsMessages
                ? ""
                : "The history does not reach back to the backup, so the key may have had further"
                    + " messages.\n")
            + (restore.hasHistory
                ? ""
                : "No node keeps a history of the key, so this cannot be undone.\n");
    if (isDry) {
      print(answer(planned, false), preview);
      return 0;
    }
    confirm(preview);

    String decided = CommandText.time(restore.carryOut(origin));
    RestoreReport done = report(restore, target, isCopy);
    JsonObject answer = answer(done, true);
    answer.addProperty("time", decided);
    print(
        answer,
        (done.messages().size() > planned.messages().size() ? done.messagesText() : "")
            + "The key is restored: "
            + done.summary()
            + "."
            + (restore.hasHistory ? " To undo that, restore it with --before " + decided : "")
            + "\n");
    return 0;
  }

  private RestoreReport report(KeyRestore restore, RemoteKey target, boolean isCopy) {
    return new RestoreReport(
        target.place.schema(), restore.changes, isCopy ? List.of() : restore.messages.all(), limit);
  }

  private static JsonObject answer(RestoreReport report, boolean isRestored) throws IOException {
    JsonObject answer = report.json();
    answer.addProperty("restored", isRestored);
    answer.addProperty("ok", true);
    return answer;
  }

  private void confirm(String preview) throws IOException {
    PrintWriter out = json ? spec.commandLine().getErr() : spec.commandLine().getOut();
    out.print(preview);
    out.flush();
    OperationCommand.confirm(isConfirmed, user);
  }

  private void readBackup(Path directory, RemoteKey source, RestorePlan plan) throws IOException {
    ShardKey.Type type = ShardKey.of(source.place.types()).orElseThrow().type();
    try (BackupStates states =
        new BackupStates(directory, Optional.of(source.place.types()), this::note)) {
      StateReads state = states.stateOf(states.targetOf(name).groupOf(source.bytes));
      if (ShardKey.of(state.types()).filter(saved -> saved.type() == type).isEmpty()) {
        throw new IOException("The backup is from a version in which the service lacks this key.");
      }
      for (Schema.Table table : Schema.parse(state.types()).tables()) {
        byte[] prefix =
            table.row().isPresent()
                ? StoredKeys.prefixOfRows(table.name(), type, source.bytes)
                : StoredKeys.prefixOfTimers(table.name(), type, source.bytes);
        byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
        end[prefix.length] = (byte) 0xFF;
        state
            .entries()
            .scan(
                prefix,
                end,
                (stored, value) -> {
                  plan.keep(stored, value);
                  return true;
                });
      }
    }
  }
}
