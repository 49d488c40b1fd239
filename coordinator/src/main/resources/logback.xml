<?xml version="1.0" encoding="UTF-8"?>
<!-- The coordinator's log: one INFO a decision. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0} - %msg%replace( %kvp){'^ $', ''}%n</pattern>
    </encoder>
  </appender>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.micrometer" level="ERROR"/>
  <root level="${qf.log:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
