package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupManifestTest {
  private static final Path FILE = Path.of(BackupManifest.FILE);

  private static BackupManifest of(String clusterName) {
    return new BackupManifest(
        "1f", clusterName, Instant.EPOCH, Instant.EPOCH, List.of(), new TreeSet<>(), false);
  }

  @Test
  void theNameOfTheClusterStaysText() throws IOException {
    BackupManifest manifest = of("a\\n\nchecksum=0\r\ngroup=1\\");
    assertEquals(manifest, BackupManifest.decode(manifest.encode(), FILE));
  }

  @ParameterizedTest
  @CsvSource({"id=, id, expected name=value", "id=, key=, it has no field id", "1970, x, parsed"})
  void aMalformedManifestWithTheRightChecksumIsRefused(String text, String other, String reason) {
    String sound = new String(of("a").encode(), UTF_8);
    String body = sound.substring(0, sound.indexOf("checksum=")).replace(text, other);
    String checksum = HexFormat.of().toHexDigits(Checksum.of(body.getBytes(UTF_8)));
    byte[] changed = (body + "checksum=" + checksum + "\n").getBytes(UTF_8);

    String message =
        assertThrows(DamagedException.class, () -> BackupManifest.decode(changed, FILE))
            .getMessage();
    assertTrue(message.contains("is malformed") && message.contains(reason), message);
  }
}
