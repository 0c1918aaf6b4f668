package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The value of each {@link Setting} in a group. Immutable. Thread: any. */
public final class Settings {

  static final Settings DEFAULT = new Settings(new EnumMap<>(Setting.class));

  /** The values that differ from the initial ones. */
  private final EnumMap<Setting, String> changed;

  final long maxBytes;
  final EvictionPolicy policy;

  /** A bit for each class that is published. Every command checks it. */
  private final int events;

  /** The least time of a command for the slow log. Every command checks it. */
  private final long slowMicros;

  private Settings(EnumMap<Setting, String> changed) {
    this.changed = changed;
    this.maxBytes = number(Setting.MAXMEMORY);
    this.slowMicros = number(Setting.SLOWLOG_LOG_SLOWER_THAN);
    this.policy = EvictionPolicy.of(text(Setting.MAXMEMORY_POLICY));
    Set<EventClass> classes = EventClass.parse(text(Setting.NOTIFY_KEYSPACE_EVENTS));
    boolean hasChannels =
        classes.contains(EventClass.KEYSPACE) || classes.contains(EventClass.KEYEVENT);
    this.events = hasChannels ? classes.stream().mapToInt(EventClass::bit).sum() : 0;
  }

  static Settings read(ByteArrayDataInput in) {
    EnumMap<Setting, String> changed = new EnumMap<>(Setting.class);
    for (int i = in.readInt(); i > 0; i--) {
      changed.put(Setting.valueOf(in.readUTF()), in.readUTF());
    }
    return new Settings(changed);
  }

  void writeTo(ByteArrayDataOutput out) {
    out.writeInt(changed.size());
    changed.forEach((setting, value) -> {
      out.writeUTF(setting.name());
      out.writeUTF(value);
    });
  }

  /**
   * Returns a copy with another value.
   *
   * @throws IllegalArgumentException with the reason that Redis gives, if the value is invalid
   */
  public Settings with(Setting setting, String value) {
    EnumMap<Setting, String> copy = new EnumMap<>(changed);
    copy.put(setting, setting.normalize(value));
    copy.remove(setting, setting.initial);
    return new Settings(copy);
  }

  public String text(Setting setting) {
    return changed.getOrDefault(setting, setting.initial);
  }

  /** Returns the value of a numeric setting. */
  public long number(Setting setting) {
    return Long.parseLong(text(setting));
  }

  /** Returns whether an execution of this duration belongs in the slow log. */
  public boolean isSlow(long nanos) {
    return slowMicros >= 0 && nanos / 1000 >= slowMicros;
  }

  /** Returns whether events of a class are published. */
  public boolean reports(EventClass type) {
    return events != 0 && (events & type.bit()) != 0;
  }

  /** Returns the CONFIG SET command that gives another group these settings. */
  public byte[][] words() {
    Stream<String> pairs =
        Arrays.stream(Setting.values()).flatMap(each -> Stream.of(each.label(), text(each)));
    return Stream.concat(Stream.of("config", "set"), pairs).map(Bytes::of).toArray(byte[][]::new);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Settings settings && changed.equals(settings.changed);
  }

  @Override
  public int hashCode() {
    return changed.hashCode();
  }

  @Override
  public String toString() {
    return changed.toString();
  }
}
