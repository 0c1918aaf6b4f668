/**
 * The starter for Spring Boot.
 *
 * <p>The {@link io.github.skywalker.spring.SkywalkerProperties} start a managed node or a client.
 * The application injects {@link io.github.skywalker.coordination.Coordination}, its {@link
 * io.github.skywalker.coordination.SharedMap}, or {@link io.github.skywalker.spring.Groups}. A node
 * registers each {@link io.github.skywalker.api.GroupType} bean under the name of that bean.
 */
@NullMarked
package io.github.skywalker.spring;

import org.jspecify.annotations.NullMarked;
