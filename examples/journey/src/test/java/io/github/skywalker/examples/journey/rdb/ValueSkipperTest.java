package io.github.skywalker.examples.journey.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValueSkipperTest {

  @TempDir Path directory;

  @Test
  void skippingAValueEndsWhereReadingItEnds() throws IOException {
    List<String> values = new ArrayList<>(Payloads.OLD_ENCODINGS.keySet());
    values.add("07 81 45e25238df912c03 05 02'{} 02 07 00");
    values.add("18 0000000000000000 01 05 01'f 01'v");
    StringBuilder content = new StringBuilder("REDIS0012");
    values.forEach(value -> content.append(Payloads.bytes(value.replaceFirst(" ", " 01'k "))));
    List<Path> files = new ArrayList<>(Payloads.savedFiles());
    String whole = Payloads.withChecksum(content + Payloads.bytes("ff"));
    files.add(Files.write(directory.resolve("rare.rdb"), Bytes.of(whole)));
    for (Path path : files) {
      try (RdbFile file = RdbFile.open(path)) {
        RdbFile.Key key = file.next();
        assertNotNull(key);
        for (; key != null; key = file.next()) {
          file.read(key, new ValueSink() {});
          long end = file.position();
          file.skip(key);
          assertEquals(end, file.position(), path + ", type " + key.type());
        }
      }
    }
  }
}
