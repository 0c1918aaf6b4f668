package io.github.skywalker.machine.tables;

import com.google.common.collect.AbstractIterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a range of a {@link Store} in growing pages. Its entries do not depend on their sizes. */
final class Entries extends AbstractIterator<Entry> {
  private static final int MAX_PAGE_ENTRIES = 256;

  private final Store store;
  private final boolean isDescending;
  private byte[] from;
  private byte[] to;
  private int pageEntries;
  private Store.Page page;
  private int position;

  Entries(Store store, byte[] from, byte[] to, boolean isDescending, int firstPageEntries) {
    this.store = store;
    this.from = from;
    this.to = to;
    this.isDescending = isDescending;
    this.pageEntries = Math.min(MAX_PAGE_ENTRIES, firstPageEntries);
    this.page = new Store.Page(List.of(), !Layout.isBefore(from, to));
  }

  @Override
  protected @Nullable Entry computeNext() {
    if (position == page.entries().size() && !page.isLast()) {
      if (position > 0) {
        byte[] last = page.entries().getLast().key();
        from = isDescending ? from : Layout.after(last);
        to = isDescending ? last : to;
      }
      page = store.page(from, to, isDescending, pageEntries);
      position = 0;
      pageEntries = Math.min(MAX_PAGE_ENTRIES, 4 * pageEntries);
    }
    return position < page.entries().size() ? page.entries().get(position++) : endOfData();
  }
}
