package io.github.skywalker.storage.index;

import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.iq80.leveldb.table.Block;
import org.iq80.leveldb.table.BlockEntry;
import org.iq80.leveldb.table.BlockHandle;
import org.iq80.leveldb.table.BlockTrailer;
import org.iq80.leveldb.table.BytewiseComparator;
import org.iq80.leveldb.table.Footer;
import org.iq80.leveldb.table.TableBuilder;
import org.iq80.leveldb.util.Slice;
import org.iq80.leveldb.util.Slices;

/**
 * Verifies the checksums in the tables of a LevelDB database. The Java port ignores them, and would
 * allocate as much memory as a damaged length asks for.
 */
final class TableChecksums {

  private TableChecksums() {}

  /** Throws an exception if a table in the directory is damaged or incomplete. */
  static void verify(Path directory) throws IOException {
    try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, "*.sst")) {
      for (Path table : tables) {
        try {
          verify(Slices.wrappedBuffer(Files.readAllBytes(table)));
        } catch (RuntimeException e) {
          throw new IOException(table + " is damaged: " + ExceptionText.rawMessage(e), e);
        }
      }
    }
  }

  private static void verify(Slice table) {
    int footerAt = table.length() - Footer.ENCODED_LENGTH;
    Footer footer = Footer.readFooter(table.slice(footerAt, Footer.ENCODED_LENGTH));
    Slice index = verifiedBlock(table, footer.getIndexBlockHandle());
    for (var blocks = new Block(index, new BytewiseComparator()).iterator(); blocks.hasNext(); ) {
      BlockEntry entry = blocks.next();
      verifiedBlock(table, BlockHandle.readBlockHandle(entry.getValue().input()));
    }
  }

  private static Slice verifiedBlock(Slice table, BlockHandle handle) {
    int offset = Math.toIntExact(handle.getOffset());
    Slice block = table.slice(offset, handle.getDataSize());
    BlockTrailer trailer =
        BlockTrailer.readBlockTrailer(
            table.slice(offset + block.length(), BlockTrailer.ENCODED_LENGTH));
    if (TableBuilder.crc32c(block, trailer.getCompressionType()) != trailer.getCrc32c()) {
      throw new IllegalArgumentException("wrong checksum of the block at offset " + offset);
    }
    return block;
  }
}
