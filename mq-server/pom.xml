<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mq</groupId>
    <artifactId>mq</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>mq-server</artifactId>
  <name>mq-server</name>
  <description>The self-contained server jar: the launcher, Payara Micro and the application.</description>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-cli</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <!-- The CLI commands in this jar do not need gRPC, and its classes would shadow the application's copy. -->
        <exclusion>
          <groupId>io.mq</groupId>
          <artifactId>mq-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>fish.payara.extras</groupId>
      <artifactId>payara-micro</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The EAR has to be built first. Depending only on its POM lets mvn test work without packaging it. -->
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-ear</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- mq-core hashes passwords with this library, so the server jar packages the two together. -->
      <groupId>at.favre.lib</groupId>
      <artifactId>bcrypt</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>ear-support</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <!-- Payara Micro lacks the classes that deploy an EAR. Payara Embedded has them. -->
              <artifact>fish.payara.extras:payara-embedded-all:${payara.version}</artifact>
              <includes>org/glassfish/javaee/full/**,org/glassfish/appclient/server/connector/**,META-INF/hk2-locator/default</includes>
              <outputDirectory>${project.build.directory}/ear-support</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>ear-support</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- The file lists all services of Payara Embedded, one per paragraph. Keep those of the unpacked classes. -->
                <replaceregexp file="${project.build.directory}/ear-support/META-INF/hk2-locator/default" flags="gm" replace=""
                               match="^(#.*\R|\[(?!org\.glassfish\.(javaee\.full|appclient\.server\.connector)\.).*\R(.+\R)*\R*)"/>
                <zip destfile="${project.build.directory}/mq-ear-support.jar" basedir="${project.build.directory}/ear-support"
                     modificationtime="${project.build.outputTimestamp}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>one-jar</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>mq-server</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <recompressZippedFiles>false</recompressZippedFiles>
              <descriptors>
                <descriptor>src/main/assembly/one-jar.xml</descriptor>
              </descriptors>
              <archive>
                <manifest>
                  <mainClass>io.mq.server.ServerCommand</mainClass>
                  <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                </manifest>
                <manifestEntries>
                  <!-- These entries come from Payara Micro's manifest. It cannot start without access to these JDK
                       packages. -->
                  <Start-Class>fish.payara.micro.impl.PayaraMicroImpl</Start-Class>
                  <Add-Exports>java.base/jdk.internal.ref jdk.naming.dns/com.sun.jndi.dns java.naming/com.sun.jndi.ldap</Add-Exports>
                  <Add-Opens>java.base/jdk.internal.loader java.base/java.lang java.base/java.net java.base/java.nio java.base/java.util java.base/sun.nio.ch java.management/sun.management jdk.management/com.sun.management.internal java.base/sun.net.www.protocol.jrt java.base/sun.net.www.protocol.jar java.base/java.io java.naming/javax.naming.spi java.rmi/sun.rmi.transport java.logging/java.util.logging java.management/javax.management java.management/javax.management.openmbean</Add-Opens>
                  <!-- Netty and the compression libraries use native code. -->
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.mq</groupId>
          <artifactId>mq-core</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit-junit5</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
