package io.github.skywalker.machine.rocksdb;

import com.google.common.base.Splitter;
import io.github.skywalker.util.Jvm;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Starts processes on Linux that can lack open files and permissions, also under root. */
final class LimitedJvm {
  static final int OPEN_FILES = 1024;

  private final List<String> jars = new ArrayList<>();

  private final int openFiles;

  LimitedJvm(Path directory) throws IOException {
    this(directory, OPEN_FILES);
  }

  /** Packs the classes into jars, as deployed. A class in a directory needs a free descriptor. */
  LimitedJvm(Path directory, int openFiles) throws IOException {
    this.openFiles = openFiles;
    for (String entry : Splitter.on(File.pathSeparator).omitEmptyStrings().split(Jvm.CLASS_PATH)) {
      Path classes = Path.of(entry);
      jars.add(
          Files.isDirectory(classes)
              ? pack(classes, directory.resolve(jars.size() + ".jar"))
              : entry);
    }
  }

  private static String pack(Path classes, Path jar) throws IOException {
    try (ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)));
        Stream<Path> files = Files.walk(classes)) {
      out.setLevel(0);
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
        Files.copy(file, out);
      }
    }
    return jar.toString();
  }

  Jvm of(Class<?> main, Object... arguments) {
    List<String> wrapper = new ArrayList<>(List.of("prlimit", "--nofile=" + openFiles));
    if (System.getProperty("user.name").equals("root")) {
      wrapper.addAll(
          List.of("setpriv", "--inh-caps=-all", "--bounding-set=-dac_override,-dac_read_search"));
    }
    return Jvm.of(main, arguments)
        .classPath(String.join(File.pathSeparator, jars))
        .wrapper(wrapper);
  }
}
