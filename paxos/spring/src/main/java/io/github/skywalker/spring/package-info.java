/**
 * The starter for Spring Boot.
 *
 * <p>The {@link io.github.skywalker.spring.SkywalkerProperties} start a managed node or a client.
 * The application injects {@link io.github.skywalker.coordination.Coordination}, its {@link
 * io.github.skywalker.coordination.SharedMap}, or {@link io.github.skywalker.spring.Groups}. A node
 * registers each {@link io.github.skywalker.api.GroupType} bean under the name of that bean.
 *
 * <p>The bean {@code Coordination} of the starter is the primary one, unless you mark your own as
 * {@code @Primary}. With several shards, select their {@code ServiceShards} with {@code @Qualifier}
 * and their name.
 *
 * <h2>Properties</h2>
 *
 * <p>An unknown environment variable or system property also stops the start, unless a placeholder
 * such as {@code ${SKYWALKER_RACK}} uses it. A process that runs alone takes a free admin port if
 * the context of another test has its own.
 *
 * <p>With Spring's AOT processing, the build decides whether the process is a node or a client. So
 * set {@code skywalker.client} and {@code skywalker.join} for the build of a client. The build also
 * fixes the names and services in {@code skywalker.shards}. All other properties can change at each
 * start. Native images are not tested.
 *
 * <h2>Health</h2>
 *
 * <p>The details of the indicators name groups and nodes. They appear with {@code
 * management.endpoint.health.show-details=when-authorized}, and are left out if the endpoint or one
 * of its groups has {@code always}.
 *
 * <h2>ShedLock</h2>
 *
 * <p>When the majority is lost, the next job waits up to 10 s for its lock, and fails. Further ones
 * fail at once until the group answers again, so they do not delay other jobs. While a process
 * waits for the start of the cluster, in its first minute, each job waits that long and is then
 * skipped.
 *
 * <h2>Shutdown</h2>
 *
 * <ol>
 *   <li>Requests, {@code @Scheduled} methods, the holders of locks, and the jobs of each {@code
 *       ThreadPoolTaskExecutor} or {@code SimpleAsyncTaskExecutor} bean finish, also with {@code
 *       await-termination} and with virtual threads.
 *   <li>The tasks of leaders are interrupted, and return.
 *   <li>The process hands over, and closes each {@code Coordination} bean. Spring then destroys the
 *       beans.
 * </ol>
 *
 * <p>After the timeout of the phase, the holders are told of their loss, and the shutdown continues
 * within two leases. A successor then begins when the job ends, or about a lease after the node has
 * closed. {@code stop()} of the context also hands over, and after {@code start()} the process is a
 * candidate again.
 */
@NullMarked
package io.github.skywalker.spring;

import org.jspecify.annotations.NullMarked;
