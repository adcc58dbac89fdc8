// Package upgrade tests a rolling upgrade from the previous release, and the way back, with real processes.
package upgrade
