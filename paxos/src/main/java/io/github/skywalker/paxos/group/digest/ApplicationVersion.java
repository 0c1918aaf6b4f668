package io.github.skywalker.paxos.group.digest;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the code of a machine: the name and the checksum of the jar file that contains its
 * class, or of the class file if it is not in a jar file. Nodes with different results may have
 * different state machines.
 */
final class ApplicationVersion {

  /** Keeps the results, so that each file is read once. */
  private static final ClassValue<String> KNOWN =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> machine) {
          return read(machine);
        }
      };

  private ApplicationVersion() {}

  /** Returns the version of the code of a class; empty if its file cannot be read. */
  static String of(Class<?> machine) {
    return KNOWN.get(machine);
  }

  private static String read(Class<?> machine) {
    try {
      Path jar = jarOf(machine);
      if (jar != null) {
        try (InputStream in = Files.newInputStream(jar)) {
          return jar.getFileName() + " " + checksum(in);
        }
      }
      String file = machine.getName().substring(machine.getName().lastIndexOf('.') + 1) + ".class";
      try (InputStream in = machine.getResourceAsStream(file)) {
        return in == null ? "" : file + " " + checksum(in);
      }
    } catch (IOException unreadable) {
      return "";
    }
  }

  private static @Nullable Path jarOf(Class<?> machine) {
    CodeSource source = machine.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return null;
    }
    try {
      Path place = Path.of(source.getLocation().toURI());
      return Files.isRegularFile(place) ? place : null;
    } catch (URISyntaxException | RuntimeException noFile) {
      return null; // The class comes from elsewhere, such as a network or a file in another jar.
    }
  }

  private static String checksum(InputStream in) throws IOException {
    CheckedInputStream checked = new CheckedInputStream(in, new CRC32C());
    checked.transferTo(OutputStream.nullOutputStream());
    return String.format("%08x", checked.getChecksum().getValue());
  }
}
