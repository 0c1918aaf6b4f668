package io.github.skywalker.testkit.sim.loads;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The mistakes of {@link MixedMachine}s with their checkpoints. A faulty checkpoint has a further
 * file, which only a trial may ever see. Rules C25, C27, C28.
 */
@NullMarked
public final class CheckpointBugs {
  /** The ways in which a faulty checkpoint shows. */
  enum Defect {
    NONE,
    THROWS,
    OTHER_DIGEST
  }

  private static final String FILE = "defect";

  private final Swarm swarm;
  private final Fabric fabric;
  private final SplittableRandom random;
  private BooleanSupplier mayOccur = () -> false;

  public CheckpointBugs(Script script, Agenda agenda) {
    this.swarm = script.swarm;
    this.fabric = script.fabric;
    this.random = agenda.draws().of("bugs in checkpoints");
  }

  /** Begins the mistakes, at the times that a test allows. */
  public void begin(BooleanSupplier allowed) {
    mayOccur = allowed;
  }

  /** Whether the machines ask for trials. They then have a factory and a digest. */
  public boolean areTried() {
    return swarm.has(Feature.FACTORIES) || swarm.has(Feature.UNREADABLE_CHECKPOINTS);
  }

  /** Makes some checkpoints faulty. */
  void write(Disk disk, Path directory) throws IOException {
    if (swarm.has(Feature.UNREADABLE_CHECKPOINTS)
        && mayOccur.getAsBoolean()
        && random.nextInt(3) == 0) {
      Defect defect = random.nextBoolean() ? Defect.OTHER_DIGEST : Defect.THROWS;
      try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
        file.write(ByteBuffer.wrap(defect.name().getBytes(US_ASCII)), 0);
      }
    }
  }

  /** Returns the defect of a checkpoint in a trial. */
  Defect tried(Disk disk, Path directory) throws IOException {
    byte[] defect = DurableFiles.read(disk, directory.resolve(FILE));
    fabric
        .figures()
        .count((defect == null ? Feature.FACTORIES : Feature.UNREADABLE_CHECKPOINTS).figure());
    return defect == null ? Defect.NONE : Defect.valueOf(new String(defect, US_ASCII));
  }

  /** Checks a checkpoint that a replica loads, and makes some loads throw. */
  void load(Host host, int group, long instance, Path directory) throws IOException {
    if (swarm.has(Feature.UNREADABLE_CHECKPOINTS) && host.disk().exists(directory.resolve(FILE))) {
      fabric
          .judge()
          .fail("a faulty checkpoint replaces no log", "host %d loads %s", host.id(), directory);
    }
    if (swarm.has(Feature.FAILING_LOADS)
        && mayOccur.getAsBoolean()
        && !host.storage().checkpoints(group).headSet(instance).isEmpty()
        && random.nextBoolean()) {
      fabric.figures().count(Feature.FAILING_LOADS.figure());
      throw new IOException(ReleasedMachines.FAILED_LOAD);
    }
  }
}
