package io.github.skywalker.machine.tables;

/** An order in which a {@link Range} reads the rows of a table. Thread: apply loop. */
interface RowOrder {
  /** Like {@link Store#page}. Each entry has a position in this order, and the value of a row. */
  Store.Page page(Transaction transaction, byte[] from, byte[] to, boolean isDescending, int limit);

  /** Returns the key of the row at a position, in the last form. */
  byte[] keyOfRow(byte[] position);
}
