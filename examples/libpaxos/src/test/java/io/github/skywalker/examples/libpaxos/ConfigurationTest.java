package io.github.skywalker.examples.libpaxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the configuration file, the arguments, and the line of the client. */
class ConfigurationTest {

  @TempDir Path directory;

  @Test
  void allKeysAreReadFromAFileAsEditorsSaveIt() throws IOException {
    String text =
        """
        replica\t0  127.0.0.1\t8800 # the first

        ## a comment
          A 1 ::1 8801
        proposer 1 localhost 5550
        verbosity DEBUG
        tcp-nodelay no
        learner-catch-up no
        proposer-timeout 10
        proposer-preexec-window 1024
        storage-backend lmdb
        acceptor-trash-files yes
        lmdb-sync yes
        lmdb-env-path /my data/#1
        lmdb-mapsize 1gb
        """;
    Configuration read =
        Configuration.read(
            Files.writeString(directory.resolve("c"), "\uFEFF" + text.replace("\n", "\r\n")));
    assertEquals("{0=1=127.0.0.1:8800, 1=2=[::1]:8801}", read.acceptors.toString());
    assertEquals(
        List.of("127.0.0.1:9800", "localhost:5550"),
        read.proposers.values().stream().map(Addresses::show).toList());
    assertEquals(Set.of(0), read.replicas);
    assertEquals(Configuration.Verbosity.DEBUG, read.verbosity);
    assertFalse(read.tcpNoDelay || read.learnerCatchUp);
    assertTrue(read.durable && read.trashFiles);
    assertEquals(Duration.ofSeconds(10), read.proposerTimeout);
    assertEquals(Path.of("/my data/#1"), read.directory);
    assertEquals(
        Set.of("proposer-preexec-window", "lmdb-sync", "lmdb-mapsize"), read.keysWithoutEffect);
  }

  @ParameterizedTest
  @CsvSource({
    "replica 1 a, expected ID IP PORT",
    "replica -1 a 1, the id must be",
    "replica 1 a 65000, the port must be",
    "acceptor 0 b 1, there is already an acceptor 0",
    "proposer 0 b 1, there is already a proposer 0",
    "proposer 1 a 9800, a:9800 is used twice",
    "verbosity loud, verbosity must be one of",
    "tcp-nodelay, tcp-nodelay must be one of",
    "lmdb-env-path, lmdb-env-path needs",
    "proposer-timeout 99999999999, proposer-timeout must be",
    "colour red, unknown key"
  })
  void anErrorNamesItsLine(String line, String problem) throws IOException {
    Path file = Files.writeString(directory.resolve("c"), "replica 0 a 8800\n\n" + line);
    String message =
        assertThrows(IllegalArgumentException.class, () -> Configuration.read(file)).getMessage();
    assertTrue(message.startsWith(file + ", line 3: " + problem), message);
  }

  @ParameterizedTest
  @CsvSource({
    "acceptor 3 paxos.conf, paxos.conf has no acceptor 3",
    "learner missing.conf, There is no file missing.conf",
    "client paxos.conf 0, OUTSTANDING must be",
    "client paxos.conf 1 2000000, SIZE must be",
    "client paxos.conf 1000 1000000, OUTSTANDING times SIZE"
  })
  void wrongArgumentsAreRefused(String words, String problem) {
    StringWriter err = new StringWriter();
    assertEquals(1, Main.program().setErr(new PrintWriter(err)).execute(words.split(" ", 0)));
    assertTrue(err.toString().startsWith(problem), err::toString);
  }

  @Test
  void theClientPrintsThroughputAndLatency() {
    assertEquals(
        "2 value/sec, 1.60 Mbps, latency min 10 us max 30 us avg 20 us",
        Client.line(LongStream.of(10, 30).summaryStatistics(), 100_000));
    assertEquals(
        "0 value/sec, 0.00 Mbps, latency min 0 us max 0 us avg 0 us",
        Client.line(new LongSummaryStatistics(), 64));
  }
}
