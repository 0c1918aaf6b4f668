// Shortens the output of Maven to warnings, errors, one line for each module, and the totals.
// The root module runs this script before all other steps. jvm.config hides the headings that Maven prints before that.

import java.util.concurrent.atomic.LongAdder
import java.util.regex.Matcher
import org.apache.maven.execution.AbstractExecutionListener
import org.apache.maven.execution.BuildSuccess
import org.apache.maven.execution.ExecutionEvent
import org.apache.maven.execution.MavenSession
import org.apache.maven.project.MavenProject
import org.slf4j.Logger
import org.slf4j.LoggerFactory

/** Replaces the listener that prints a heading for each module and each step. Thread: any. */
class ModuleLines extends AbstractExecutionListener {
  private final Logger log = LoggerFactory.getLogger('build')
  private final LongAdder tests = new LongAdder()
  private final LongAdder failed = new LongAdder()
  private final LongAdder skipped = new LongAdder()

  @Override
  void projectSucceeded(ExecutionEvent event) {
    report(event, 'ok')
  }

  @Override
  void projectFailed(ExecutionEvent event) {
    report(event, 'FAILED')
    if (!reports(event).isEmpty()) {
      log.error("The reports of its tests are in ${folder(event)}.".toString())
    }
  }

  @Override
  void sessionEnded(ExecutionEvent event) {
    MavenSession session = event.session
    int modules = session.projects.count { MavenProject each -> session.result.getBuildSummary(each) instanceof BuildSuccess }
    log.info(
        line(
            "$modules of ${session.projects.size()} modules",
            session.result.hasExceptions() ? 'FAILED' : 'ok',
            System.currentTimeMillis() - session.startTime.time,
            tests.sum(), failed.sum(), skipped.sum()))
    log.info(session.result.hasExceptions() ? 'BUILD FAILURE' : 'BUILD SUCCESS')
  }

  private void report(ExecutionEvent event, String result) {
    long[] sums = new long[3]
    for (File file : reports(event)) {
      Matcher counts = file.getText('UTF-8') =~ /Tests run: (\d+), Failures: (\d+), Errors: (\d+), Skipped: (\d+)/
      if (counts.find()) {
        sums[0] += counts.group(1).toLong()
        sums[1] += counts.group(2).toLong() + counts.group(3).toLong()
        sums[2] += counts.group(4).toLong()
      }
    }
    tests.add(sums[0])
    failed.add(sums[1])
    skipped.add(sums[2])
    long millis = event.session.result.getBuildSummary(event.project).time
    log.info(line(event.project.artifactId, result, millis, sums[0], sums[1], sums[2]))
  }

  private static String line(String name, String result, long millis, long tests, long failed, long skipped) {
    long seconds = millis.intdiv(1000)
    return String.format(Locale.ROOT, '%-30s %-6s %3d:%02d', name, result, seconds.intdiv(60), seconds % 60) +
        (tests == 0 ? '' : String.format(Locale.ROOT, ' %6d tests', tests)) +
        (failed == 0 ? '' : ", $failed failed") +
        (skipped == 0 ? '' : ", $skipped skipped")
  }

  private static File folder(ExecutionEvent event) {
    String name = event.session.userProperties['test.reports'] ?: event.project.properties['test.reports'] ?: ''
    return new File(event.project.build.directory, name)
  }

  /** Returns the reports that this build has written for the test classes of a module. */
  private static List<File> reports(ExecutionEvent event) {
    List<File> files = folder(event).listFiles()?.toList() ?: []
    return files.findAll { File file ->
      file.name.endsWith('.txt') && !file.name.endsWith('-output.txt') && file.lastModified() >= event.session.startTime.time
    }
  }
}

MavenSession build = session
build.request.executionListener = new ModuleLines()

// Long tests print their progress. The options -q and -X keep their meaning.
List<String> profiles = build.currentProject.activeProfiles*.id
Logger output = LoggerFactory.getLogger('build')
if ('short-output' in profiles && profiles.disjoint(['extended', 'long', 'mutants', 'seeds', 'upgrade']) &&
    output.infoEnabled && !output.debugEnabled) {
  // A logger reads its level when it is created. So this concerns the plugins that have not run yet.
  for (String prefix : ['org', 'com', 'io']) {
    System.setProperty('org.slf4j.simpleLogger.log.' + prefix, 'warn')
  }
  build.userProperties.putIfAbsent('maven.test.redirectTestOutputToFile', 'true')
}
