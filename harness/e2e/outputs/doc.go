// Package outputs tests what real processes show to their operator. Output, records and hooks never end or stall a
// process, and never destroy earlier data. The exit code and the readiness probe tell the truth.
package outputs
