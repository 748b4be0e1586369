<!-- Each record is written twice, in the two formats of https://docs.datadoghq.com/logs/log_collection/java/. -->
<Configuration>
  <Appenders>
    <Console name="json">
      <JSONLayout compact="true" eventEol="true" properties="true" stacktraceAsString="true"/>
    </Console>
    <Console name="text">
      <PatternLayout pattern="%d{yyyy-MM-dd HH:mm:ss} %-5p %c{1}:%L - %X{dd.trace_id} %X{dd.span_id} - %m%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="info">
      <AppenderRef ref="json"/>
      <AppenderRef ref="text"/>
    </Root>
  </Loggers>
</Configuration>
