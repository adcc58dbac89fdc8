// Package figures measures the cost and the quality of the protocols in virtual time, and draws
// charts of them. The charts show the quality of service by the measures of Chen, Toueg and
// Aguilera, and the report's figures beside the original's own readings. They also show detection
// time and traffic against the number of nodes, and the frontier between fast detection and few
// wrong suspicions. The package can also measure real processes, and compare the simulation with
// them.
//
// Its input is [Options] and the original's readings (harness/internal/lab/baseline). Its output is CSV
// files, PNG and SVG plots, and a summary for people. Protocol and monitor run their real code, in
// harness/sim.
//
// The same settings give the same numbers. Every run has its own seed, and results are kept in the
// order of the plan, not in the order in which runs end.
package figures
