# Makes Grafana load the dashboards. See docs/operating/dashboards.md.
apiVersion: 1
providers:
  - name: bitvelocity
    folder: BitVelocity
    type: file
    options:
      path: /var/lib/grafana/dashboards/bitvelocity
