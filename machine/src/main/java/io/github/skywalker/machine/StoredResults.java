package io.github.skywalker.machine;

import io.github.skywalker.storage.disk.PageFile;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results that the sessions of all groups of a node keep for repetitions. Rule E11.
 *
 * <p>A sender confirms its results only with its next proposal, so the last results of an idle
 * session stay here until newer results displace them. Large outputs have their own bound, so that
 * they displace no small results.
 *
 * <p>Thread: any.
 */
public final class StoredResults {
  /** The most memory for results with large outputs. */
  static final int MAX_LARGE_BYTES = 16 << 20;

  /** The most memory for the other results. */
  static final int MAX_SMALL_BYTES = 8 << 20;

  /** The largest output of a small result. */
  private static final int SMALL_OUTPUT_BYTES = 1 << 10;

  /** The approximate memory of a result without its output. */
  private static final int OVERHEAD_BYTES = 64;

  private final Pool large = new Pool(MAX_LARGE_BYTES);
  private final Pool small = new Pool(MAX_SMALL_BYTES);

  /** The outputs of requests with an id, which have their own bound. Rule E8. */
  final RequestOutputs requestOutputs = new RequestOutputs();

  /** The ids of these requests. Rule Q15. */
  final RequestPages requestPages;

  /** Creates an empty store that holds all request ids on the heap. */
  public StoredResults() {
    this(null, RequestPages.MAX_HEAP_BYTES);
  }

  /**
   * Creates an empty store.
   *
   * @param requestIds takes the request ids beyond their bound on the heap; null for no bound
   */
  public StoredResults(@Nullable PageFile requestIds) {
    this(requestIds, RequestPages.MAX_HEAP_BYTES);
  }

  StoredResults(@Nullable PageFile requestIds, long maxBytesOfIds) {
    this.requestPages = new RequestPages(requestIds, maxBytesOfIds);
  }

  /** The results of one session, by sequence number. Any of them may disappear at any time. */
  final class OfSession {
    private final ResultQueue ofLarge = new ResultQueue();
    private final ResultQueue ofSmall = new ResultQueue();

    /** Adds one result for consecutive sequence numbers, which are higher than all before. */
    void put(long first, int count, SessionResult result) {
      synchronized (StoredResults.this) {
        if (outputBytes(result) > SMALL_OUTPUT_BYTES) {
          large.put(ofLarge, first, count, result);
        } else {
          small.put(ofSmall, first, count, result);
        }
      }
    }

    @Nullable SessionResult get(long sequence) {
      synchronized (StoredResults.this) {
        SessionResult found = ofSmall.get(sequence);
        return found != null ? found : ofLarge.get(sequence);
      }
    }

    void forgetUpTo(long sequence) {
      synchronized (StoredResults.this) {
        large.forgetUpTo(ofLarge, sequence);
        small.forgetUpTo(ofSmall, sequence);
      }
    }

    SortedMap<Long, SessionResult> copy() {
      synchronized (StoredResults.this) {
        SortedMap<Long, SessionResult> all = new TreeMap<>();
        ofSmall.copyTo(all);
        ofLarge.copyTo(all);
        return all;
      }
    }
  }

  /** Results with a common bound. Guarded by the store. */
  private static final class Pool {
    private final int maxBytes;

    /** The shares that hold results, in the order of their newest ones. */
    private final Set<ResultQueue> shares = new LinkedHashSet<>();

    private @Nullable ResultQueue newest;
    private long bytes;

    Pool(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    void put(ResultQueue share, long first, int count, SessionResult result) {
      if (share != newest || share.isEmpty()) {
        shares.remove(share);
        shares.add(share);
        newest = share;
      }
      share.add(first, count, result);
      bytes += count * memoryOf(result);
      while (bytes > maxBytes) {
        ResultQueue oldest = shares.iterator().next();
        forgetUpTo(oldest, oldest.firstSequence());
      }
    }

    void forgetUpTo(ResultQueue share, long sequence) {
      while (!share.isEmpty() && share.firstSequence() <= sequence) {
        long each = memoryOf(share.first());
        bytes -= each * share.removeFirst(sequence);
        if (share.isEmpty()) {
          shares.remove(share);
        }
      }
      share.trim();
    }
  }

  /** Returns the memory that counts for each sequence number with a result. */
  private static long memoryOf(SessionResult result) {
    return (long) OVERHEAD_BYTES + outputBytes(result);
  }

  private static int outputBytes(SessionResult result) {
    return result.output() instanceof byte[] bytes ? bytes.length : 0;
  }
}
