package io.github.skywalker.storage;

import static java.util.Locale.ROOT;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Directories;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Version;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Inspects the data directory of a stopped node: verifies the log, lists its content, and shows to
 * which node it belongs. Changes nothing. {@link #main} is the command {@code log-tool}.
 */
public final class LogTool {

  /** The exit status if no damage was found. */
  public static final int INTACT = 0;

  public static final int DAMAGED = 1;

  /**
   * The exit status if the directory cannot be inspected: the arguments are wrong, the directory
   * does not exist, or a running node uses it.
   */
  public static final int FAILED = 2;

  private static final int SHOWN_BYTES = 16;

  private static final String HELP =
      """
      Inspects the data directory of a stopped node. Changes nothing.

        log-tool verify DIRECTORY     reads the whole log, and reports damage
        log-tool dump DIRECTORY       lists all batches and records
            --group=N                 lists only the records of this group
            --bytes=N                 shows the first N bytes of each head and body; default 16
        log-tool meta DIRECTORY       shows the node, its cluster, and the peers that it knows
        log-tool --version            shows the version of the library

      DIRECTORY is the data directory of the node, which contains node.meta and log/, or the
      data directory of a journey or saber server.
      The exit status is 0 if there is no damage, 1 if something is damaged, and 2 if the
      directory cannot be inspected: the arguments are wrong, the directory does not exist, or a
      running node uses it. dump also lists batches that are no longer needed, which may be damaged.
      So it exits with 0 even if it lists damaged batches. verify reports only damage to needed
      batches.
      """;

  private final String name;
  private final PrintStream out;
  private int group = -1;
  private int shownBytes = SHOWN_BYTES;

  private LogTool(String name, PrintStream out) {
    this.name = name;
    this.out = out;
  }

  /**
   * Runs the command, and ends the process with {@link #INTACT}, {@link #DAMAGED} or {@link
   * #FAILED}.
   */
  public static void main(String[] arguments) {
    System.exit(run("log-tool", System.out, System.err, List.of(arguments)));
  }

  /** Runs the command under a name, and returns its exit status. */
  public static int run(String name, PrintStream out, PrintStream err, List<String> arguments) {
    LogTool tool = new LogTool(name, out);
    try {
      return tool.run(new ArrayDeque<>(arguments));
    } catch (DamagedException e) {
      out.println("DAMAGED: " + e.getMessage());
      return DAMAGED;
    } catch (IOException e) {
      err.println(name + ": " + ExceptionText.rawMessage(e));
      return FAILED;
    } catch (IllegalArgumentException e) {
      err.println(name + ": " + e.getMessage());
      err.println("Try " + name + " --help.");
      return FAILED;
    }
  }

  private int run(Deque<String> arguments) throws IOException {
    String command = arguments.isEmpty() ? "" : arguments.removeFirst();
    if (List.of("--help", "-h", "help").contains(command)
        || arguments.contains("--help")
        || arguments.contains("-h")) {
      out.print(HELP.replace("log-tool", name));
      return INTACT;
    }
    if (command.equals("--version")) {
      out.println(name + " " + Version.CURRENT);
      return INTACT;
    }
    if (!List.of("verify", "dump", "meta").contains(command)) {
      throw new IllegalArgumentException(
          command.isEmpty() ? "a command is missing" : "unknown command " + command);
    }
    Path directory = null;
    for (String argument : arguments) {
      if (command.equals("dump") && argument.startsWith("--group=")) {
        group = number(argument);
      } else if (command.equals("dump") && argument.startsWith("--bytes=")) {
        shownBytes = number(argument);
      } else if (argument.startsWith("-")) {
        throw new IllegalArgumentException(command + " has no option " + argument);
      } else if (directory == null) {
        directory = path(argument);
      } else {
        throw new IllegalArgumentException(
            "only one directory is allowed, but there is also " + argument);
      }
    }
    if (directory == null) {
      throw new IllegalArgumentException(command + " needs a directory");
    }
    try (OfflineLog log = new OfflineLog(findNode(directory))) {
      return switch (command) {
        case "verify" -> verify(log);
        case "dump" -> dump(log);
        default -> meta(log);
      };
    }
  }

  /**
   * Returns the data directory of the node. A service such as journey keeps it in a subdirectory of
   * its own data directory, and the operator may name either.
   */
  public static Path findNode(Path given) throws IOException {
    Path directory = Directories.resolve(given, NodeDirectory.META);
    if (!Files.isDirectory(directory)
        || isNode(directory)
        || Files.exists(directory.resolve(NodeDirectory.LOG))) {
      return directory;
    }
    try (Stream<Path> content = Files.list(directory)) {
      List<Path> nodes = content.filter(LogTool::isNode).sorted().toList();
      if (nodes.size() > 1) {
        throw new IOException(directory + " contains several nodes. Name one of " + nodes + ".");
      }
      return nodes.isEmpty() ? directory : nodes.get(0);
    }
  }

  private static boolean isNode(Path directory) {
    return Files.exists(directory.resolve(NodeDirectory.META));
  }

  private static Path path(String argument) {
    try {
      return Path.of(argument);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("not a valid path: " + argument, e);
    }
  }

  private static int number(String option) {
    String given = option.substring(option.indexOf('=') + 1);
    try {
      int number = Integer.parseInt(given);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Handled below, like a negative number.
    }
    throw new IllegalArgumentException(option + " needs a number from 0 up");
  }

  private int meta(OfflineLog log) {
    NodeMeta meta = log.meta();
    out.println("cluster        " + meta.clusterName());
    out.println("node           " + meta.nodeId());
    out.println("data id        " + HexFormat.of().formatHex(meta.dataId()));
    out.println("starts         " + meta.bootCount());
    out.println("log            " + (meta.hasLog() ? "created" : "not created yet"));
    out.println("longest lease  " + meta.longestLeaseNanos() / 1_000_000 + " ms");
    meta.peers()
        .forEach((peer, known) ->
            out.println("peer " + peer + ", data id " + HexFormat.of().formatHex(known.dataId())));
    return INTACT;
  }

  private int verify(OfflineLog log) throws IOException {
    OfflineRecords records = log.records();
    JournalIndex index = records.index();
    LogRecovery recovery = records.recovery();
    out.println(
        log.directory()
            + ": node "
            + log.meta().nodeId()
            + " of cluster "
            + log.meta().clusterName());
    files(log, recovery);
    for (int each : index.groups()) {
      out.println(
          String.format(
              "group %s: %s, last instance %s, cleaned up to %s",
              each,
              index.state(each) == null ? "no state" : "state",
              index.last(each),
              index.cleanedUpTo(each)));
    }
    Map<Integer, String> damage = recovery.damage;
    boolean ofEveryGroup = recovery.damageOfEveryGroup != null;
    if (damage.isEmpty() && !ofEveryGroup) {
      printIntact(recovery);
      return INTACT;
    }
    damage.forEach((each, what) -> out.println("DAMAGED, group " + each + ": " + what));
    out.println(
        (ofEveryGroup
                ? "Every group may have lost a vote, also a group without a record in the log."
                : "These groups may have lost a vote; all other groups are intact.")
            + " When the node starts, it checks for each of these groups whether all lost values"
            + " were known to be chosen. If so, the group learns them again, and then votes. If"
            + " not, it learns, but does not vote. Restore the files, or replace the node by a new"
            + " one with a new id and an empty data directory.");
    return DAMAGED;
  }

  private void files(OfflineLog log, LogRecovery recovery) {
    Map<Path, List<String>> held = new TreeMap<>();
    for (SegmentScan.Run run : recovery.runs) {
      held.computeIfAbsent(run.file().path(), _ -> new ArrayList<>())
          .add("batches " + run.first() + " to " + run.last().number());
    }
    for (SegmentFile file : log.files) {
      List<String> runs = held.getOrDefault(file.path(), List.of("no needed batches"));
      out.println(file + ", " + file.capacity() + " bytes: " + String.join(", ", runs));
    }
  }

  private void printIntact(LogRecovery recovery) {
    long newest = recovery.nextBatch - 1;
    for (SegmentScan.DamagedBatch damaged : recovery.damagedBatches()) {
      if (damaged.header().number() > newest) {
        out.println(
            String.format(
                "The last write, batch %s at offset %s of %s, is incomplete, as after a kill or"
                    + " a power failure. It was not acknowledged.",
                damaged.header().number(), damaged.header().offset(), damaged.file()));
      }
    }
    out.println("The log is intact, up to batch " + newest + ".");
  }

  /** Lists all batches and records of all files, needed or not. */
  private int dump(OfflineLog log) throws IOException {
    CRC32C crc = new CRC32C();
    for (SegmentFile file : log.files) {
      SegmentContent content = SegmentContent.of(file);
      BatchFormat.Header batch = SegmentScan.next(content, 0, crc);
      while (batch != null) {
        boolean intact = batch.recordsIntact(content, crc);
        if (group < 0 || !intact) {
          printBatch(file, batch, intact);
        }
        if (intact) {
          printRecords(content, batch);
        }
        int next = intact ? batch.end() : batch.offset() + BatchFormat.ALIGNMENT;
        batch = SegmentScan.next(content, next, crc);
      }
    }
    return INTACT;
  }

  private void printBatch(SegmentFile file, BatchFormat.Header header, boolean intact) {
    out.printf(
        ROOT,
        "%s offset %d: batch %d, segment %d, oldest needed %d, %d bytes%s%n",
        file.path().getFileName(),
        header.offset(),
        header.number(),
        header.base(),
        header.oldest(),
        header.end() - header.offset(),
        intact ? "" : ": ITS RECORDS ARE DAMAGED");
  }

  private void printRecords(SegmentContent content, BatchFormat.Header batch) throws IOException {
    SegmentReplay.records(
        content,
        batch,
        (code, of, instance, offset, length) -> {
          if (group < 0 || group == of) {
            out.printf(
                ROOT,
                "  offset %d: group %d, %s%s%s%s%n",
                offset,
                of,
                kind(code),
                code == BatchFormat.STATE || code == BatchFormat.DROP ? "" : " " + instance,
                shown(", head", BatchFormat.head(content, offset)),
                shown(", body", BatchFormat.body(content, offset)));
          }
        });
  }

  private static String kind(int code) {
    return switch (code) {
      case BatchFormat.STATE -> "state";
      case BatchFormat.VALUE -> "value of instance";
      case BatchFormat.CLEAN -> "clean up to";
      case BatchFormat.CLEANED -> "cleaned up to";
      case BatchFormat.DROP -> "drop";
      default -> "unknown kind " + code;
    };
  }

  private String shown(String part, byte[] bytes) {
    if (bytes.length == 0) {
      return "";
    }
    int length = Math.min(bytes.length, shownBytes);
    String hex = HexFormat.of().formatHex(bytes, 0, length);
    return part
        + " of "
        + bytes.length
        + " bytes "
        + hex
        + (length < bytes.length && length > 0 ? "…" : "");
  }
}
