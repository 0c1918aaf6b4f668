package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/**
 * Joins the payloads of DUMP from one server to an RDB file. The file has no checksum; those of the
 * payloads are verified while they are copied.
 */
public final class RdbFileWriter implements Closeable {

  private final Path path;
  private final OutputStream out;
  private final byte[] buffer = new byte[64 << 10];
  private int version = RdbCodes.WRITTEN_VERSION;

  public RdbFileWriter(Path path) throws IOException {
    this.path = path;
    this.out = new BufferedOutputStream(Files.newOutputStream(path), buffer.length);
    out.write(new byte[RdbFile.HEADER_BYTES]);
  }

  public void select(int database) throws IOException {
    write(new RdbOutput().unsignedByte(RdbCodes.DATABASE).number(database));
  }

  /** Adds a key, whose payload is the next {@code length} bytes of a stream. */
  public void add(byte[] key, long expiry, DataInputStream payload, long length)
      throws IOException {
    require(length > Payload.FOOTER_BYTES, "a reply of DUMP is too short");
    RdbOutput head = new RdbOutput();
    if (expiry != Keyspace.NEVER) {
      head.unsignedByte(RdbCodes.EXPIRY_MILLIS).littleEndian(expiry, Long.BYTES);
    }
    Crc64 crc = new Crc64();
    payload.readFully(buffer, 0, 1);
    crc.update(buffer, 0, 1);
    write(head.unsignedByte(buffer[0]).string(key));
    for (long left = length - 1 - Payload.FOOTER_BYTES; left > 0; left -= buffer.length) {
      int count = (int) Math.min(left, buffer.length);
      payload.readFully(buffer, 0, count);
      crc.update(buffer, 0, count);
      out.write(buffer, 0, count);
    }
    byte[] footer = new byte[Payload.FOOTER_BYTES];
    payload.readFully(footer);
    crc.update(footer, 0, footer.length - Long.BYTES);
    require(crc.value() == Payload.checksum(footer), "a reply of DUMP has a wrong checksum");
    version = Math.max(version, Payload.version(footer));
  }

  private void write(RdbOutput bytes) throws IOException {
    out.write(bytes.bytes().read(0, bytes.bytes().size()));
  }

  /** Writes the end of the file, and the header with the version of the payloads. */
  public void finish() throws IOException {
    write(new RdbOutput().unsignedByte(RdbCodes.END).littleEndian(0, Long.BYTES));
    out.flush();
    try (OutputStream start = Files.newOutputStream(path, StandardOpenOption.WRITE)) {
      start.write(Bytes.of(String.format(Locale.ROOT, "REDIS%04d", version)));
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
