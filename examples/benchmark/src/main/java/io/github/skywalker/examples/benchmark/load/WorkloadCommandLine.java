package io.github.skywalker.examples.benchmark.load;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Creates command lines that can parse workloads. The processes of compared systems use this class
 * without the library, so it must not refer to the library.
 */
public final class WorkloadCommandLine {

  private WorkloadCommandLine() {}

  /** Returns a command line that can parse durations and the values of the enums. */
  public static CommandLine of(Object command) {
    return new CommandLine(command)
        .registerConverter(Duration.class, converter(Durations::parse))
        .registerConverter(Workload.Mode.class, word(Workload.Mode.values()))
        .registerConverter(Workload.ProposeAt.class, word(Workload.ProposeAt.values()))
        .registerConverter(Workload.Storage.class, word(Workload.Storage.values()))
        .registerConverter(Workload.Consistency.class, word(Workload.Consistency.values()))
        .registerConverter(Tuning.Call.class, word(Tuning.Call.values()))
        .setExecutionExceptionHandler(WorkloadCommandLine::failed);
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> parse) {
    return text -> {
      try {
        return parse.apply(text);
      } catch (IllegalArgumentException wrong) {
        throw new TypeConversionException(wrong.getMessage());
      }
    };
  }

  private static <T> ITypeConverter<T> word(T[] words) {
    return text ->
        Stream.of(words)
            .filter(word -> word.toString().equals(text))
            .findFirst()
            .orElseThrow(() ->
                new TypeConversionException(
                    "expected one of " + Arrays.toString(words) + "; got " + text));
  }

  /**
   * Prints the message of invalid input or an I/O error. Any other exception is a defect, and is
   * printed with its stack trace.
   */
  private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof IllegalArgumentException || failure instanceof IOException) {
      command.getErr().println(describe(failure));
      return CommandLine.ExitCode.SOFTWARE;
    }
    throw failure;
  }

  /** The message of an exception of the file system may be only the name of the file. */
  private static String describe(Exception failure) {
    return failure instanceof FileSystemException file && file.getReason() == null
        ? "Cannot use %s (%s). Check the path and its permissions."
            .formatted(file.getFile(), file.getClass().getSimpleName())
        : String.valueOf(failure.getMessage());
  }
}
