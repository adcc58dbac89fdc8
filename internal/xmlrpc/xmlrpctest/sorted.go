package xmlrpctest

import (
	"slices"
	"strings"

	"gossiprpc/internal/xmlrpc"
)

// Sorted returns a copy of v with the members of all its structs in the order of their names.
func Sorted(v xmlrpc.Value) xmlrpc.Value {
	v.Items = slices.Clone(v.Items)
	for i := range v.Items {
		v.Items[i] = Sorted(v.Items[i])
	}
	v.Members = slices.Clone(v.Members)
	for i := range v.Members {
		v.Members[i].Value = Sorted(v.Members[i].Value)
	}
	slices.SortFunc(v.Members, func(a, b xmlrpc.Member) int { return strings.Compare(a.Name, b.Name) })
	return v
}
