package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.storage.disk.PageFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pages with the request ids and the sessions of all groups of a node. The recently used ones
 * are on the heap, and the others in a file. The place of a page has no effect on the execution.
 * Rule Q15.
 *
 * <p>Callers hold the lock of this object.
 */
final class RequestPages {
  /** The most memory for the content of pages. It holds about 330,000 ids. */
  static final long MAX_HEAP_BYTES = 16 << 20;

  static final int PAGE_LONGS = PageFile.PAGE_BYTES / Long.BYTES;

  /** The approximate memory of a page on the heap without its content. */
  private static final int OVERHEAD_BYTES = 64;

  /** After a failed write, the next one is tried when the heap has taken this much more. */
  private static final int RETRY_BYTES = 1 << 20;

  private static final Logger log = LoggerFactory.getLogger(RequestPages.class);

  /** An array of up to {@link #PAGE_LONGS} numbers. */
  static class Page {
    /** Null while the page is only in the file. */
    private long @Nullable [] content;

    /** Null unless the file has the present content. */
    private PageFile.@Nullable Place place;

    private int owners = 1;

    /** Whether the page has several owners, so that none of them may change it. */
    final boolean isShared() {
      return owners > 1;
    }

    /** Adds an owner, which must call {@link RequestPages#release}. */
    final void retain() {
      owners++;
    }
  }

  private final @Nullable PageFile file;
  private final long maxHeapBytes;

  /** The pages with their content, in the order of their last use. */
  private final SequencedSet<Page> onHeap = new LinkedHashSet<>();

  private final Map<Reference<?>, List<? extends Page>> byOwner = new HashMap<>();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  private long heapBytes;

  /** The size above which the next write is tried; 0 unless the last one has failed. */
  private long retryAbove;

  /**
   * Creates a store without pages.
   *
   * @param file null to hold all pages on the heap, whatever the limit is
   */
  RequestPages(@Nullable PageFile file, long maxHeapBytes) {
    this.file = file;
    this.maxHeapBytes = maxHeapBytes;
  }

  /**
   * Releases the pages that are in a list when its owner has been collected. A table has no other
   * end: a call of a machine may still use it after its group was closed.
   */
  void releaseAfter(Object owner, List<? extends Page> pages) {
    byOwner.put(new WeakReference<>(owner, collected), pages);
    releaseCollected();
  }

  private void releaseCollected() {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      requireNonNull(byOwner.remove(gone)).forEach(this::release);
    }
  }

  /**
   * Returns the content of a page. After a change, the caller must pass it to {@link #write}.
   *
   * @throws UncheckedIOException if the file cannot be read
   */
  long[] read(Page page) {
    long[] content = page.content != null ? page.content : load(requireNonNull(page.place));
    keep(page, content);
    return content;
  }

  private long[] load(PageFile.Place place) {
    try {
      long[] content = new long[PAGE_LONGS];
      ByteBuffer.wrap(requireNonNull(file).read(place)).asLongBuffer().get(content);
      return content;
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "Request ids and sessions cannot be read from the disk. Check it, and start the node"
              + " again",
          failed);
    }
  }

  /** Sets the content of a page that is not shared. */
  void write(Page page, long[] content) {
    freePlace(page);
    keep(page, content);
  }

  /** Removes an owner of a page. The last one frees it. */
  void release(Page page) {
    if (--page.owners == 0) {
      dropContent(page);
      freePlace(page);
    }
  }

  /** Makes a page the most recently used one. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void keep(Page page, long[] content) {
    if (content == page.content) {
      if (heapBytes > maxHeapBytes / 2) { // Until then, no page is near its eviction.
        onHeap.addLast(page);
      }
      return;
    }
    dropContent(page);
    makeRoom();
    page.content = content;
    onHeap.add(page);
    heapBytes += memoryOf(content);
  }

  private void makeRoom() {
    if (file == null || heapBytes <= Math.max(maxHeapBytes, retryAbove)) {
      return;
    }
    releaseCollected();
    try {
      while (heapBytes > maxHeapBytes) {
        Page oldest = onHeap.iterator().next();
        if (oldest.place == null) {
          ByteBuffer bytes = ByteBuffer.allocate(PageFile.PAGE_BYTES);
          bytes.asLongBuffer().put(requireNonNull(oldest.content));
          oldest.place = file.write(bytes.array());
        }
        dropContent(oldest);
      }
      retryAbove = 0;
    } catch (IOException refused) {
      if (retryAbove == 0) {
        log.warn(
            "Request ids and sessions cannot be written to the disk, so they fill the heap. Check"
                + " the disk: {}",
            refused.toString());
      }
      retryAbove = heapBytes + RETRY_BYTES;
    }
  }

  private void dropContent(Page page) {
    if (page.content != null) {
      onHeap.remove(page);
      heapBytes -= memoryOf(page.content);
      page.content = null;
    }
  }

  private void freePlace(Page page) {
    if (page.place != null) {
      requireNonNull(file).free(page.place);
      page.place = null;
    }
  }

  private static long memoryOf(long[] content) {
    return OVERHEAD_BYTES + (long) content.length * Long.BYTES;
  }

  /** Returns the memory of the pages on the heap. It exceeds the limit by one page at most. */
  long heapBytes() {
    return heapBytes;
  }
}
