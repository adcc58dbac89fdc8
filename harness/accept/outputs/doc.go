// Package outputs tests one rule on real processes: output, records and hooks never end or stall a process, and never
// destroy earlier data.
package outputs
