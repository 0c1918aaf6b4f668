package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The parts of a {@link Keyspace.Summary} that servers need from groups which they do not hold. */
public record GroupFacts(Map<String, String> notes, Settings settings, Usage usage) {

  /** The facts of a new group. */
  public static final GroupFacts NONE =
      new GroupFacts(
          Map.of(), Settings.DEFAULT, new Usage(0, false, 0, List.of(), Usage.Scripts.NONE));

  public static GroupFacts of(Keyspace.Summary summary) {
    return new GroupFacts(summary.notes(), summary.settings(), summary.usage());
  }

  /** Returns the same facts with those of the scripts, which {@link #writeTo} omits. */
  public GroupFacts with(Usage.Scripts scripts) {
    return new GroupFacts(
        notes,
        settings,
        new Usage(
            usage.usedBytes(),
            usage.needsEviction(),
            usage.evictedKeys(),
            usage.databases(),
            scripts));
  }

  public void writeTo(ByteArrayDataOutput out) {
    out.writeInt(notes.size());
    notes.forEach((name, value) -> {
      out.writeUTF(name);
      out.writeUTF(value);
    });
    settings.writeTo(out);
    out.writeLong(usage.usedBytes());
    out.writeBoolean(usage.needsEviction());
    out.writeLong(usage.evictedKeys());
    out.writeByte(usage.databases().size());
    for (Usage.Count count : usage.databases()) {
      out.writeByte(count.database());
      out.writeLong(count.keys());
      out.writeLong(count.expiringKeys());
    }
  }

  public static GroupFacts read(ByteArrayDataInput in) {
    Map<String, String> notes = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      notes.put(in.readUTF(), in.readUTF());
    }
    List<Usage.Count> counts = new ArrayList<>();
    GroupFacts facts =
        new GroupFacts(
            notes,
            Settings.read(in),
            new Usage(in.readLong(), in.readBoolean(), in.readLong(), counts, Usage.Scripts.NONE));
    for (int left = in.readByte(); left > 0; left--) {
      counts.add(new Usage.Count(in.readByte(), in.readLong(), in.readLong()));
    }
    return facts;
  }
}
