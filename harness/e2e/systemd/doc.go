// Package systemd tests the units in deploy/systemd.
package systemd
