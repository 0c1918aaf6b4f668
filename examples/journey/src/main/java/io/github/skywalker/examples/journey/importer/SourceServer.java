package io.github.skywalker.examples.journey.importer;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.rdb.RdbFileWriter;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A connection to one running Redis or Valkey, which saves the server's keys as an RDB file. */
final class SourceServer implements AutoCloseable {

  private static final int ANSWER_MILLIS = 120_000;
  private static final int SCAN_KEYS = 500;
  private static final String CLOSED =
      "it closed the connection before the end of its snapshot; see its log";

  /** Announces a snapshot of unknown length, which ends with the rest of this line. */
  private static final String END_MARK = "$EOF:";

  private final RedisClient client;
  private final String name;
  private final Progress progress;

  SourceServer(InetSocketAddress address, SourceAccess access, Progress progress)
      throws IOException {
    this.client = access.connect(address);
    this.name = Addresses.show(address);
    this.progress = progress;
  }

  /** Sends a command. Its answer may be an error. */
  Answer call(Object... words) throws IOException {
    return client.call(Words.of(words), ANSWER_MILLIS);
  }

  /** Sends a command that must succeed. */
  Answer require(Object... words) throws IOException {
    return succeeded(words[0], call(words));
  }

  private static Answer succeeded(Object command, Answer answer) throws IOException {
    if (answer instanceof Answer.Failure failure) {
      throw new IOException("it refuses " + command + ": " + failure.text());
    }
    return answer;
  }

  /** Saves the keys. The connection cannot be used afterwards. */
  void save(Path file) throws IOException {
    // Older servers refuse these options, and then send a snapshot all the same.
    call("REPLCONF", "capa", "eof");
    call("REPLCONF", "rdb-only", 1);
    call("REPLCONF", "version", "9.0.0"); // Valkey sends its newest types only to such a replica.
    client.send(List.of(Words.of("SYNC")), ANSWER_MILLIS);
    String line = awaitSnapshot();
    if (line.startsWith("$")) {
      try (OutputStream out = Files.newOutputStream(file)) {
        receive(line, out);
      }
    } else {
      progress.say(
          name
              + " refuses SYNC, so its keys are read one by one ("
              + line.substring(1).strip()
              + ").");
      scan(file);
    }
  }

  /**
   * Returns the first line of the answer to SYNC. Empty lines come while the server prepares it.
   */
  private String awaitSnapshot() throws IOException {
    int first;
    while ((first = client.input().read()) == '\n') {
      progress.update(() -> "Waiting for the snapshot of " + name);
    }
    if (first < 0) {
      throw new EOFException(CLOSED);
    }
    return (char) first + client.readLine();
  }

  private void receive(String header, OutputStream out) throws IOException {
    boolean isMarked = header.startsWith(END_MARK);
    byte[] mark = isMarked ? Bytes.of(header.substring(END_MARK.length())) : Bytes.EMPTY;
    long length = isMarked ? Long.MAX_VALUE : length(header);
    byte[] buffer = new byte[mark.length + (64 << 10)];
    int held = 0; // The last bytes stay in the buffer, because they may be the mark.
    for (long received = 0; received < length; ) {
      int count =
          client
              .input()
              .read(buffer, held, (int) Math.min(buffer.length - held, length - received));
      if (count < 0) {
        throw new EOFException(CLOSED);
      }
      int filled = held + count;
      held = Math.min(filled, mark.length);
      out.write(buffer, 0, filled - held);
      System.arraycopy(buffer, filled - held, buffer, 0, held);
      if (isMarked && Arrays.equals(buffer, 0, held, mark, 0, mark.length)) {
        return;
      }
      received += count;
      long mebibytes = received >> 20;
      progress.update(() -> "Receiving the snapshot of " + name + ": " + mebibytes + " MiB");
    }
  }

  private static long length(String header) throws IOException {
    Long length = header.startsWith("$") ? Longs.tryParse(header.substring(1)) : null;
    if (length == null) {
      throw new IOException("it answers " + header);
    }
    return length;
  }

  /** Reads the keys of all databases with SCAN and DUMP, which hosted services allow too. */
  private void scan(Path file) throws IOException {
    try (RdbFileWriter out = new RdbFileWriter(file)) {
      boolean hasExactTimes = !Words.text(call("PEXPIRETIME")).contains("unknown command");
      long keys = 0;
      for (String section : Words.info(require("INFO", "keyspace")).keySet()) {
        int database = Integer.parseInt(section.substring("db".length()));
        if (database != 0) { // The databases ascend, and a cluster of Redis may refuse SELECT.
          require("SELECT", database);
        }
        out.select(database);
        String cursor = "0";
        do {
          List<Answer> page = Words.items(require("SCAN", cursor, "COUNT", SCAN_KEYS));
          cursor = Words.text(page.get(0));
          List<byte[]> names =
              Words.items(page.get(1)).stream().map(key -> ((Answer.Bulk) key).bytes()).toList();
          dump(names, hasExactTimes, out);
          keys += names.size();
          long done = keys;
          progress.update(() -> "Reading " + name + ": " + Progress.count(done, "key"));
        } while (!cursor.equals("0"));
      }
      out.finish();
    }
  }

  private void dump(List<byte[]> keys, boolean hasExactTimes, RdbFileWriter out)
      throws IOException {
    long base = hasExactTimes ? 0 : Words.millis(require("TIME"));
    String timeCommand = hasExactTimes ? "PEXPIRETIME" : "PTTL";
    List<List<byte[]>> commands = new ArrayList<>();
    for (byte[] key : keys) {
      commands.add(Words.of(timeCommand, key));
      commands.add(Words.of("DUMP", key));
    }
    client.send(commands, ANSWER_MILLIS);
    for (byte[] key : keys) {
      long time = Long.parseLong(Words.text(succeeded(timeCommand, client.answer())));
      String header = client.readLine();
      if (header.startsWith("-")) {
        throw new IOException("it refuses DUMP: " + header.substring(1));
      }
      long length = length(header);
      if (length >= 0) { // Otherwise the key was removed after SCAN.
        out.add(key, time < 0 ? Keyspace.NEVER : base + time, client.input(), length);
        client.readLine();
      }
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
