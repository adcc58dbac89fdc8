package syntax

import "slices"

// Cluster returns the first cluster line that may run, with expanded arguments. Its Args are nil if there is none.
//
// sure reports whether the script starts either this cluster or none, however its remaining conditions turn out.
// A line that depends on [Monitor] is never sure, because the runner decides from the line whether a monitor runs.
func (s Script) Cluster(variables map[string]string) (first Line, sure bool) {
	for _, l := range s.Expand(variables) {
		if l.Command != "cluster" || len(l.Args) < 2 {
			continue
		}
		if first.Args == nil {
			first = l
		}
		if l.Uncertain || l.Has(Monitor) || l.Has("!"+Monitor) || !slices.Equal(l.Args, first.Args) {
			return first, false
		}
		if len(l.Conditions) == 0 {
			break
		}
	}
	return first, first.Args != nil
}
