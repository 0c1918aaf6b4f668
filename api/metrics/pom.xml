<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.skywalker</groupId>
    <artifactId>skywalker-parent</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>skywalker-metrics</artifactId>

  <name>Skywalker metrics</name>
  <description>The metrics of a node for Micrometer.</description>

  <properties>
    <!-- The version that Spring Boot 3.5 brings. -->
    <micrometer.spring-boot.version>1.15.12</micrometer.spring-boot.version>
    <!-- The version that Spring Boot 3.0 brings. -->
    <micrometer.oldest.version>1.10.13</micrometer.oldest.version>
    <test.options>-Dmicrometer.version=${micrometer.version}</test.options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
    <!-- For histograms in registries of Prometheus. Programs with other registries do not need it. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-paxos</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-util</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Runs the tests again with the versions of Spring Boot. The oldest one has no registry for Prometheus here. -->
    <profile>
      <id>other-versions</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>spring-boot</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <reportNameSuffix>spring-boot</reportNameSuffix>
                  <classpathDependencyExcludes>
                    <classpathDependencyExclude>io.micrometer:*</classpathDependencyExclude>
                    <classpathDependencyExclude>io.prometheus:*</classpathDependencyExclude>
                  </classpathDependencyExcludes>
                  <additionalClasspathDependencies>
                    <additionalClasspathDependency>
                      <groupId>io.micrometer</groupId>
                      <artifactId>micrometer-registry-prometheus</artifactId>
                      <version>${micrometer.spring-boot.version}</version>
                    </additionalClasspathDependency>
                  </additionalClasspathDependencies>
                  <systemPropertyVariables>
                    <micrometer.version>${micrometer.spring-boot.version}</micrometer.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>oldest</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <reportNameSuffix>oldest</reportNameSuffix>
                  <!-- Also with -Dtest, because the other tests cannot be loaded without the classes of Prometheus. -->
                  <test>OtherRegistriesTest</test>
                  <classpathDependencyExcludes>
                    <classpathDependencyExclude>io.micrometer:*</classpathDependencyExclude>
                    <classpathDependencyExclude>io.prometheus:*</classpathDependencyExclude>
                  </classpathDependencyExcludes>
                  <additionalClasspathDependencies>
                    <additionalClasspathDependency>
                      <groupId>io.micrometer</groupId>
                      <artifactId>micrometer-core</artifactId>
                      <version>${micrometer.oldest.version}</version>
                    </additionalClasspathDependency>
                  </additionalClasspathDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
