package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.common.primitives.Ints;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.protocol.OperationWords;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the JOURNEY commands of one connection: the operations of the library, and the commands
 * for backups and for the move of keys. The answer to an operation is an array of lines in the
 * format of {@link Fields}, one for each row.
 */
final class JourneyCommands {

  /** The log in which the admin port names its callers. */
  private static final Logger audit = LoggerFactory.getLogger("io.github.skywalker.audit");

  static final String NEEDS_TOKEN =
      "NOPERM this command is for operators, and the admin token is missing or wrong. Give journey"
          + " the option --admin-token-file, or send AUTH operator TOKEN";

  private static final Set<String> FOR_CLIENTS = Set.of("node", "members", "master", "health");

  private final Node node;
  private final Groups groups;
  private final BackupCommands backup;
  private final String caller;

  /** The backups and reshardings of this connection. Their many further commands are not logged. */
  private final Set<String> begun = new HashSet<>();

  JourneyCommands(Groups groups, String caller) {
    this.caller = caller;

    this.node = groups.node();
    this.groups = groups;
    this.backup = new BackupCommands(groups);
  }

  /** Whether all clients may send a command, in lower case, because they find servers with it. */
  static boolean isForClients(String what) {
    return FOR_CLIENTS.contains(what);
  }

  /**
   * Executes a JOURNEY command.
   *
   * @param what the first argument, in capitals
   * @param words the other arguments
   * @return the answer; any thread may complete it, and it never completes exceptionally
   */
  CompletableFuture<Reply> answer(String what, List<String> words) {
    if (needsAudit(what, words)) {
      audit.info(
          "Node {}: {} requests JOURNEY {}",
          node.self().nodeId(),
          caller,
          Ascii.truncate(what + " " + String.join(" ", words), 300, "...")
              .strip()
              .replaceAll("\\P{Print}", "?"));
    }
    try {
      return switch (what + "/" + words.size()) {
        case "NODE/0" -> now(Reply.lines(List.of(self())));

        case "BACKUP/0" -> backup.content();
        case "BACKUP/1", "BACKUP/2" -> backup.checkpoint(words);
        case "READ/5" -> backup.read(words);
        case "OUTAGES/0" -> new RecoveryCommands(node).outages();
        case "RECOVER/1" -> new RecoveryCommands(node).recover(words.get(0), "");
        case "RECOVER/2" -> new RecoveryCommands(node).recover(words.get(0), words.get(1));
        case "RESHARD/0" -> progress(groups.reshard(OptionalInt.empty()));
        case "RESHARD/1" -> progress(reshard(words.get(0)));
        default ->
            what.equals(OperationWords.ON_NODE)
                ? relay(words)
                : operate(node.self().nodeId(), what, words);
      };
    } catch (IllegalArgumentException wrong) {
      return now(Reply.error("ERR " + wrong.getMessage()));
    }
  }

  /** Returns whether a command changes the cluster, or begins to hand out its data. */
  private boolean needsAudit(String what, List<String> words) {
    if (what.equals("BACKUP") || what.equals("READ")) {
      return begun.add("BACKUP") || words.isEmpty();
    } else if (what.equals("RESHARD")) {
      return begun.add(what);
    } else if (what.equals(OperationWords.ON_NODE) && words.size() > 1) {
      return changes(Ascii.toUpperCase(words.get(1)));
    }
    return what.equals("RECOVER") || changes(what);
  }

  private static boolean changes(String operation) {
    return OperationWords.find(operation).filter(found -> !found.isReadOnly()).isPresent();
  }

  private static CompletableFuture<Reply> now(Reply reply) {
    return CompletableFuture.completedFuture(reply);
  }

  /** Runs an operation on a witness, which has no client port. The words begin with its id. */
  private CompletableFuture<Reply> relay(List<String> words) {
    Integer target = words.size() < 2 ? null : Ints.tryParse(words.get(0));
    if (target == null || !node.control().isWitness(target)) {
      throw new IllegalArgumentException("JOURNEY ON needs the id of a witness, and an operation");
    }
    return operate(target, Ascii.toUpperCase(words.get(1)), words.subList(2, words.size()));
  }

  /** Runs an operation of the library on one node alone. */
  private CompletableFuture<Reply> operate(int target, String what, List<String> words) {
    if (what.equals("REMOVE-GROUP")) {
      return now(Reply.error("ERR a server of journey needs all its groups"));
    }
    Operation operation =
        OperationWords.find(what)
            .filter(found -> found.accepts(words.size()))
            .orElseThrow(JourneyCommands::unknown);
    String refusal = groups.refusal(operation);
    if (refusal != null) {
      return now(Reply.error(refusal));
    }
    return new Request(operation, words, target)
        .runThrough(node)
        .handle((report, failure) ->
            failure == null
                ? Reply.lines(report.rows().stream().map(row -> line(operation, row)).toList())
                : Reply.error("ERR " + MachineExceptions.show(Request.reason(failure))));
  }

  private String line(Operation operation, Row row) {
    Fields fields = Fields.of(row);
    boolean showsMasters = OperationWords.of(operation).equals("MASTER");
    return (showsMasters ? fields.with("distribution", groups.distribution()) : fields).toString();
  }

  private static IllegalArgumentException unknown() {
    return new IllegalArgumentException(
        "unknown JOURNEY command; the commands are NODE, RESHARD, "
            + Operations.ALL.stream()
                .filter(each -> !each.needsCatalog())
                .map(each -> each.usage().replace(each.name(), OperationWords.of(each)))
                .collect(Collectors.joining(", ")));
  }

  private CompletableFuture<String> reshard(String word) {
    Integer wanted = Ints.tryParse(word);
    if (wanted == null) {
      throw new IllegalArgumentException("the number of groups must be an integer");
    }
    return groups.reshard(OptionalInt.of(wanted));
  }

  private static CompletableFuture<Reply> progress(CompletableFuture<String> answer) {
    return answer.handle((progress, failure) ->
        failure == null
            ? Reply.bulk(progress.getBytes(UTF_8))
            : Reply.error("ERR " + Throwables.getRootCause(failure).getMessage()));
  }

  private String self() {
    return new Fields()
        .with("node", node.self().nodeId())
        .with("address", node.self())
        .with("groups", node.groups().size())
        .with("cluster", node.clusterName())
        .toString();
  }
}
