# Grafana data sources that link log lines and traces. See docs/operating/logs-and-traces.md.
# Grafana expands environment variables in this file, so a literal $ is written $$.
apiVersion: 1
datasources:
  - name: Loki
    uid: bitvelocity-loki
    type: loki
    access: proxy
    url: http://loki:3100
    jsonData:
      derivedFields:
        - name: Trace
          matcherRegex: '"trace_id":"([0-9a-f]{32})"'
          datasourceUid: bitvelocity-tempo
          url: '$${__value.raw}'  # for a link to a data source, this is the query
          urlDisplayLabel: Open the trace

  - name: Tempo
    uid: bitvelocity-tempo
    type: tempo
    access: proxy
    url: http://tempo:3200
    jsonData:
      tracesToLogsV2:
        datasourceUid: bitvelocity-loki
        # The query omits the node's name, because a trace crosses nodes.
        tags: [{key: service.name, value: service_name}]
        customQuery: true
        query: '{$${__tags}} |= "$${__span.traceId}"'
        spanStartTimeShift: -5m
        spanEndTimeShift: 5m
