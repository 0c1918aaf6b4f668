package io.github.skywalker.util;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Logs through SLF4J, with the {@link Labels} of the managed nodes in this process. A logger does
 * not know its node. So the number of a group stays if two clusters in the process use it.
 *
 * <p>Thread: any.
 */
public final class LabelingLogger {

  /** Weak, so that a node which is never closed can be collected. */
  private static final Set<Labels> NODES =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private static final Labels KNOWN =
      new Labels() {
        @Override
        public @Nullable String group(int id) {
          List<String> names = known(node -> node.group(id));
          return names.size() == 1 ? names.get(0) : null;
        }

        @Override
        public @Nullable String node(int id) {
          // Random ids are unique, so all labels mean the same node.
          return known(node -> node.node(id)).stream().min(Comparator.naturalOrder()).orElse(null);
        }
      };

  private final Logger logger;

  /** Creates the logger of a class. */
  public LabelingLogger(Class<?> of) {
    this.logger = LoggerFactory.getLogger(of);
  }

  /** Uses the labels of a node from now on. */
  public static void add(Labels node) {
    NODES.add(node);
  }

  /** Forgets the labels of a node that has ended. */
  public static void remove(Labels node) {
    NODES.remove(node);
  }

  private static List<String> known(Function<Labels, @Nullable String> label) {
    return List.copyOf(NODES).stream().map(label).filter(Objects::nonNull).distinct().toList();
  }

  /** Like {@link Logger#debug(String, Object...)}. */
  public void debug(String format, @Nullable Object... arguments) {
    if (logger.isDebugEnabled()) {
      write(Level.DEBUG, format, arguments);
    }
  }

  /** Like {@link Logger#info(String, Object...)}. */
  public void info(String format, @Nullable Object... arguments) {
    if (logger.isInfoEnabled()) {
      write(Level.INFO, format, arguments);
    }
  }

  /** Like {@link Logger#warn(String, Object...)}. */
  public void warn(String format, @Nullable Object... arguments) {
    if (logger.isWarnEnabled()) {
      write(Level.WARN, format, arguments);
    }
  }

  /** Like {@link Logger#error(String, Object...)}. */
  public void error(String format, @Nullable Object... arguments) {
    if (logger.isErrorEnabled()) {
      write(Level.ERROR, format, arguments);
    }
  }

  private void write(Level level, String format, @Nullable Object[] arguments) {
    FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
    String text = KNOWN.in(String.valueOf(line.getMessage()));
    Throwable thrown = line.getThrowable();
    if (thrown == null) {
      print(level, text, null);
      return;
    }
    try {
      PrintableCopy.log(thrown, printable -> print(level, text, printable));
    } catch (Throwable fault) {
      // The copy calls getStackTrace, which may be user code. The caller must continue.
      print(level, text + " " + ExceptionText.unprintable(thrown, fault), null);
    }
  }

  private void print(Level level, String text, @Nullable Throwable thrown) {
    if (logger instanceof LocationAwareLogger aware) { // It reports the caller of this class.
      aware.log(null, LabelingLogger.class.getName(), level.toInt(), text, null, thrown);
      return;
    }
    switch (level) {
      case ERROR -> logger.error(text, thrown);
      case WARN -> logger.warn(text, thrown);
      case INFO -> logger.info(text, thrown);
      case DEBUG, TRACE -> logger.debug(text, thrown);
    }
  }
}
