// Package scrape tests the metrics of real processes, and checks the dashboard in docs/grafana
// against them.
package scrape
