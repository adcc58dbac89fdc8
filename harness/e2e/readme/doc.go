// Package readme tests the commands in README.md, docs/HOW-IT-WORKS.md and docs/SCENARIOS.md, and the output that
// these pages show.
package readme
