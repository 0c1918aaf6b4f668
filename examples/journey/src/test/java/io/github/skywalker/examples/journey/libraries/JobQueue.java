package io.github.skywalker.examples.journey.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A worker and a producer of a job queue, as two processes of one program.
 *
 * <ul>
 *   <li>With the arguments {@code work PORT}, the program prints "done NUMBER" for each job.
 *   <li>With the argument {@code produce}, it reads lines of the form "PORT NUMBER", adds a job for
 *       each, and prints "acknowledged" or "failed REASON".
 * </ul>
 */
final class JobQueue implements Submitter.Library, AutoCloseable {
  private final Process worker;
  private final Process producer;
  private final Set<Long> done = ConcurrentHashMap.newKeySet();
  private final List<String> workerOutput = new CopyOnWriteArrayList<>();

  /** Starts both processes. {@code program} is a file in the resource directory "software". */
  JobQueue(String interpreter, String program, int workerPort, Map<String, String> variables)
      throws Exception {
    worker = Programs.start(variables, interpreter, program, "work", "" + workerPort);
    producer = Programs.start(variables, interpreter, program, "produce");
    Thread reader =
        new Thread(() -> worker.inputReader().lines().forEach(this::workerHasPrinted), program);
    reader.setDaemon(true);
    reader.start();
  }

  private void workerHasPrinted(String line) {
    if (line.startsWith("done ")) {
      done.add(Long.parseLong(line.substring("done ".length())));
    } else {
      workerOutput.add(line);
    }
  }

  @Override
  public void submit(int port, long number) throws IOException {
    producer.getOutputStream().write((port + " " + number + "\n").getBytes(UTF_8));
    producer.getOutputStream().flush();
    List<String> output = new ArrayList<>();
    while (true) {
      String line = producer.inputReader().readLine();
      if ("acknowledged".equals(line)) {
        return;
      }
      output.add(line);
      if (line == null || line.startsWith("failed")) {
        throw new IOException("The producer has printed " + output);
      }
    }
  }

  @Override
  public boolean isDone(long number) {
    return done.contains(number);
  }

  @Override
  public List<String> complaints() {
    return workerOutput;
  }

  @Override
  public void close() {
    for (Process process : List.of(producer, worker)) {
      List<ProcessHandle> children = process.descendants().toList();
      process.toHandle().destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
  }
}
