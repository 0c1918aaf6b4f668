// Takes the tests out of the build of each module, so that no module waits for the tests of another one.
//
// The deterministic tests of a module begin as soon as it is built. The tests with the tag "real-time" have time limits. They
// begin when all compilers and deterministic tests have ended, and run in several modules at a time.
//
// The root module runs this script before all other steps.

import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.ExecutorService
import java.util.concurrent.Executors
import java.util.concurrent.Future
import java.util.concurrent.TimeUnit
import org.apache.maven.artifact.resolver.filter.ArtifactFilter
import org.apache.maven.execution.BuildFailure
import org.apache.maven.execution.BuildSuccess
import org.apache.maven.execution.ExecutionEvent
import org.apache.maven.execution.ExecutionListener
import org.apache.maven.execution.MavenSession
import org.apache.maven.lifecycle.LifecycleExecutionException
import org.apache.maven.plugin.BuildPluginManager
import org.apache.maven.plugin.MojoExecution
import org.apache.maven.project.MavenProject
import org.codehaus.plexus.util.xml.Xpp3Dom
import org.slf4j.LoggerFactory

/** The postponed executions of Surefire in one module. Thread: one at a time. */
class ModuleTests {
  static final String REAL_TIME = 'real-time'

  /** The number of test classes with real time. */
  final int realTime

  private final MavenSession session
  private final MavenProject project
  /** The tags of each test class, without those of its methods. */
  private final List<List<String>> tags = []

  private final Map<MojoExecution, Xpp3Dom> configurations = [:]
  private long millis
  private LifecycleExecutionException failure

  ModuleTests(ExecutionEvent event) {
    session = event.session
    project = event.project
    new File(project.build.testSourceDirectory).eachFileRecurse { File file ->
      if (file.name.endsWith('Test.java')) {
        tags << file.getText('UTF-8').findAll(/(?m)^@Tag\("(.+)"\)/) { String line, String tag -> tag }
      }
    }
    realTime = tags.count { it.contains(REAL_TIME) }
  }

  /** Makes an execution that is about to begin skip its tests. It runs later, unless it excludes all classes. */
  void postpone(MojoExecution surefire) {
    List<String> excluded = (surefire.configuration.getChild('excludedGroups').value ?: '').split(/\|/)*.trim()
    if (tags.isEmpty() || tags.any { it.disjoint(excluded) }) {
      configurations[surefire] = surefire.configuration
    }
    surefire.configuration = changed(surefire.configuration, [skip: 'true'])
  }

  void runDeterministic() {
    configurations.each { MojoExecution surefire, Xpp3Dom parameters ->
      run(surefire, changed(parameters, [excludedGroups: combined(parameters.getChild('excludedGroups'), '|'), forkCount: '1']))
    }
  }

  void runRealTime() {
    configurations.each { MojoExecution surefire, Xpp3Dom parameters ->
      run(surefire, changed(parameters, [groups: combined(parameters.getChild('groups'), '&')]))
    }
  }

  boolean hasFailed() {
    return failure != null
  }

  /** Adds the time and the failure of the tests to the result of the build, and tells a listener. */
  void report(ExecutionListener listener) {
    // Maven's own events look their module up in the thread that asks.
    ExecutionEvent built = [getSession: { session }, getProject: { project }] as ExecutionEvent
    long total = session.result.getBuildSummary(project).time + millis
    if (failure == null) {
      session.result.addBuildSummary(new BuildSuccess(project, total))
      listener.projectSucceeded(built)
    } else {
      session.result.addBuildSummary(new BuildFailure(project, total, failure))
      session.result.addException(failure)
      listener.projectFailed(built)
    }
  }

  private void run(MojoExecution surefire, Xpp3Dom parameters) {
    MojoExecution execution = new MojoExecution(surefire.mojoDescriptor, surefire.executionId)
    execution.configuration = parameters
    MavenSession own = session.clone()
    own.currentProject = project
    // Later steps of the build have hidden the dependencies that only tests use.
    project.artifactFilter = { true } as ArtifactFilter
    long start = System.nanoTime()
    try {
      session.container.lookup(BuildPluginManager).executeMojo(own, execution)
    } catch (Throwable thrown) {
      failure = failure ?: new LifecycleExecutionException(surefire, project, thrown)
    }
    millis += TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)
  }

  /** Combines the tags of a parameter with the tag of real time. */
  private static String combined(Xpp3Dom parameter, String operator) {
    String tags = parameter.value
    return tags && !tags.startsWith('${') ? "($tags) $operator $REAL_TIME" : REAL_TIME
  }

  private static Xpp3Dom changed(Xpp3Dom parameters, Map<String, String> changes) {
    Xpp3Dom copy = new Xpp3Dom(parameters)
    changes.each { String name, String value -> copy.getChild(name).value = value }
    return copy
  }
}

/** Runs the tests, and reports the end of each module only after them. Thread: any. */
class TestSchedule implements ExecutionListener {
  private static final int CORES = Runtime.runtime.availableProcessors()

  @Delegate
  ExecutionListener output

  private final Map<MavenProject, ModuleTests> postponed = new ConcurrentHashMap<>()
  private final Queue<ModuleTests> withRealTime = new ConcurrentLinkedQueue<>()
  private final Queue<Future<?>> running = new ConcurrentLinkedQueue<>()
  private final ExecutorService deterministic = Executors.newFixedThreadPool(CORES)

  /** These tests wait for much of their time. */
  private final ExecutorService realTime = Executors.newFixedThreadPool(2 * CORES)

  private volatile boolean hasBuildFailed

  @Override
  void mojoStarted(ExecutionEvent event) {
    if (event.mojoExecution.artifactId == 'maven-surefire-plugin' && new File(event.project.build.testSourceDirectory).exists()) {
      postponed.computeIfAbsent(event.project) { new ModuleTests(event) }.postpone(event.mojoExecution)
    }
    output.mojoStarted(event)
  }

  @Override
  void projectSucceeded(ExecutionEvent event) {
    ModuleTests tests = postponed[event.project]
    if (tests == null) {
      output.projectSucceeded(event)
      return
    }
    start(deterministic) {
      tests.runDeterministic()
      tests.realTime > 0 ? withRealTime.add(tests) : tests.report(output)
    }
  }

  @Override
  void projectFailed(ExecutionEvent event) {
    hasBuildFailed = true
    output.projectFailed(event)
  }

  @Override
  void sessionEnded(ExecutionEvent event) {
    awaitTests()
    // After a module could not be built, its error should not wait for minutes.
    if (withRealTime && !hasBuildFailed) {
      LoggerFactory.getLogger('build').info('All modules are built. The tests with real time follow.')
      withRealTime.toSorted { -it.realTime }.each { ModuleTests tests ->
        start(realTime) {
          tests.runRealTime()
          tests.report(output)
        }
      }
      awaitTests()
    } else {
      withRealTime.findAll { it.hasFailed() }.each { it.report(output) }
    }
    [deterministic, realTime]*.shutdown()
    output.sessionEnded(event)
  }

  private void start(ExecutorService threads, Runnable task) {
    running.add(threads.submit(task))
  }

  /** Also throws the exceptions of this script, which fail the build. */
  private void awaitTests() {
    while (running) {
      running.remove().get()
    }
  }
}

MavenSession build = session
// Coverage and deployments need the results of the tests in the course of the build. Named and long tests keep Maven's order.
List<String> inOrder = ['coverage', 'extended', 'long', 'mutants', 'named-tests', 'seeds', 'upgrade']
boolean skips = ['skipTests', 'maven.test.skip'].any { build.userProperties.getProperty(it, 'false') != 'false' }
if (!skips && !build.goals.contains('deploy') && inOrder.disjoint(build.currentProject.activeProfiles*.id)) {
  build.request.executionListener = new TestSchedule(output: build.request.executionListener)
}
