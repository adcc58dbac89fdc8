// Package deployment tests the files that operators install: the units in deploy/systemd, the alert rules, and the
// dashboard in docs/grafana. It checks the last two against the metrics of real processes.
package deployment
