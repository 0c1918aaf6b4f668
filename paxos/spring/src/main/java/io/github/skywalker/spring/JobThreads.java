package io.github.skywalker.spring;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.scheduling.TaskScheduler;

/**
 * The threads of the executor beans that start one thread for each job. Such an executor does not
 * tell whether it is idle, so it gets a thread factory that notes them. Thread: any.
 */
final class JobThreads implements BeanPostProcessor {
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private final boolean isVirtual;

  JobThreads(Environment environment) {
    this.isVirtual =
        environment.getProperty("spring.threads.virtual.enabled", Boolean.class, false);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    // A scheduler also takes its permanent threads from the factory.
    if (bean instanceof SimpleAsyncTaskExecutor executor && !(bean instanceof TaskScheduler)) {
      ThreadFactory own = executor.getThreadFactory();
      if (own != null) {
        executor.setThreadFactory(noting(own));
      } else if (isVirtual
          && name.equals(TaskExecutionAutoConfiguration.APPLICATION_TASK_EXECUTOR_BEAN_NAME)) {
        executor.setVirtualThreads(false); // With this option, it would ignore the factory.
        executor.setThreadFactory(noting(virtualThreadsOf(executor)));
      } else {
        executor.setThreadFactory(noting(executor::createThread));
      }
    }
    return bean;
  }

  private static ThreadFactory virtualThreadsOf(SimpleAsyncTaskExecutor executor) {
    ThreadFactory unnamed = new VirtualThreadTaskExecutor().getVirtualThreadFactory();
    AtomicLong count = new AtomicLong();
    return job -> {
      Thread thread = unnamed.newThread(job);
      thread.setName(executor.getThreadNamePrefix() + count.incrementAndGet());
      return thread;
    };
  }

  private ThreadFactory noting(ThreadFactory factory) {
    return job -> {
      Thread thread =
          factory.newThread(() -> {
            try {
              job.run();
            } finally {
              running.remove(Thread.currentThread());
            }
          });
      running.add(thread); // Before it starts, because the job that submits it may end first.
      return thread;
    };
  }

  boolean areIdleBesides(Thread exempt) {
    return running.size() <= (running.contains(exempt) ? 1 : 0);
  }
}
