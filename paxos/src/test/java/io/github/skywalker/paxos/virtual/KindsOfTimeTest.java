package io.github.skywalker.paxos.virtual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps a test from starting real nodes by accident. */
final class KindsOfTimeTest {
  private static final Pattern STARTS_NODES =
      Pattern.compile("new (Test|Managed|Mixed)Cluster\\(|PaxosNode\\.start\\(");
  private static final Pattern VIRTUAL = Pattern.compile("(?m)^@VirtualTime$");
  private static final Pattern REAL = Pattern.compile("(?m)^@Tag\\(\"real-time\"\\)$");

  @Test
  void eachClassThatStartsNodesHasEitherVirtualTimeOrTheTagOfRealTime() throws IOException {
    List<Path> tests;
    try (Stream<Path> files = Files.walk(Path.of("src", "test", "java"))) {
      tests = files.filter(file -> file.toString().endsWith("Test.java")).toList();
    }
    assertFalse(tests.isEmpty());
    List<Path> undecided = new ArrayList<>();
    for (Path test : tests) {
      String source = Files.readString(test);
      if (STARTS_NODES.matcher(source).find()
          && VIRTUAL.matcher(source).find() == REAL.matcher(source).find()) {
        undecided.add(test.getFileName());
      }
    }
    assertEquals(List.of(), undecided, "Add either @VirtualTime or @Tag(\"real-time\")");
  }
}
