// Package guards tests the limits and guards that the manual states, from each flag to its effect on each port.
//
// The test program starts itself as node, monitor and provider, so that a mutant's overlay changes them too. They
// call only servers of the test. Timeouts are tested in virtual time, on a network in memory.
// harness/internal/dev/mutants/list/guards.txt has the edits that switch the guards off.
package guards
