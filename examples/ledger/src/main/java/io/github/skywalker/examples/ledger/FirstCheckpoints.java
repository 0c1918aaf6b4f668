package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.EarlierCheckpoints;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The checkpoints of version 0: the number of accounts, and then each name with its balance. */
final class FirstCheckpoints implements EarlierCheckpoints {
  private static final String FILE = "state";

  @Override
  public int lastVersion() {
    return 0;
  }

  @Override
  public void read(Path directory, Consumer<Row> rows) throws IOException {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(directory.resolve(FILE))))) {
      int count = in.readInt();
      if (count > 0) {
        rows.accept(new Row(Ledger.COUNT, Longs.toByteArray(count)));
      }
      for (int i = 0; i < count; i++) {
        rows.accept(new Row(in.readUTF().getBytes(UTF_8), Longs.toByteArray(in.readLong())));
      }
    }
  }

  @Override
  public void write(Iterable<Row> rows, Path directory) throws IOException {
    Iterable<Row> accounts = Iterables.skip(rows, 1); // The first row is the count.
    try (DataOutputStream out =
        new DataOutputStream(
            new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE))))) {
      out.writeInt(Iterables.size(accounts));
      for (Row account : accounts) {
        out.writeUTF(new String(account.key(), UTF_8));
        out.write(account.value());
      }
    }
  }
}
