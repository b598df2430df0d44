<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.takhin</groupId>
    <artifactId>takhin</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>takhin-daemon</artifactId>
  <packaging>pom</packaging>
  <name>takhin-daemon</name>
  <description>The daemon: a core with its ports, the adapters, and the application that wires them.</description>

  <!-- The main code of an adapter depends on no other adapter. Its tests may use the modules before it in this list. -->
  <modules>
    <module>core</module>
    <module>protocol</module>
    <module>raft</module>
    <module>storage</module>
    <module>security</module>
    <module>direct</module>
    <module>cluster</module>
    <module>kafka</module>
    <module>admin</module>
    <module>backup</module>
    <module>mirror</module>
    <module>registry</module>
    <module>app</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-common</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>uk.org.webcompere</groupId>
      <artifactId>system-stubs-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Tests use the fakes and fixtures of the modules before theirs. A build without tests needs these jars too, though empty. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Most of these tests wait for elections, and each has its own ports and directories. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
