package wire

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

var (
	quotedAddress = regexp.MustCompile(`"[^" ]+:[0-9]+"`)
	oldFaults     = []error{
		errors.New(`bad address "[::1]:1": want name:port, with a host name in place of an IPv6 address`),
		errors.New(`bad value: line 1 is string "[::1]:1 0", want ADDRESS 0|1 and a newline`),
	}
)

func addressesIn(r machine.Request) []string {
	return quotedAddress.FindAllString(fmt.Sprintf("%#v", r), -1)
}

func TestRetryHasExactlyTheOtherAddresses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		all := []machine.Request{
			machine.States{Node: "n:1", Map: stateMaps().Draw(t, "states")},
			machine.Suspects{Node: "n:1", Vector: vectors().Draw(t, "vector")},
		}
		for _, m := range []gossip.Message{
			messages().Draw(t, "message"), matrices().Draw(t, "matrix"),
			gossip.Summary{Listener: "[::1]:1"},
			gossip.Probe{Updates: []gossip.Update{
				{Member: addresses().Draw(t, "member")}, {Member: "m:1", From: addresses().Draw(t, "accuser")},
			}},
		} {
			all = append(all, machine.Message{From: "n:1", Message: m})
		}
		for _, r := range all {
			before := addressesIn(r)
			want := slices.DeleteFunc(slices.Clone(before), func(a string) bool { return strings.Contains(a, "]:") })
			retry, ok := RetryWithoutIPv6(r, xmlrpc.AsFault(rapid.SampledFrom(oldFaults).Draw(t, "fault")))
			if diff := same(want, addressesIn(retry)) + same(before, addressesIn(r)); !ok || diff != "" {
				t.Fatalf("%+v: %v\n%s", r, ok, diff)
			}
			if _, ok := RetryWithoutIPv6(r, xmlrpc.AsFault(errors.New("refused"))); ok {
				t.Fatalf("%+v is retried after another fault", r)
			}
		}
	})
}

func TestRetryKeepsTheOtherVotes(t *testing.T) {
	votes := func(m gossip.Matrix) map[string]string {
		all := map[string]string{}
		for i, row := range m.Rows {
			for k, about := range m.Columns {
				vote := fmt.Sprint(row.Age, row.Said == nil, row.Said.Has(k), row.Suspected.Has(k))
				all[string(m.Digest[i].Address+" "+about)] = vote
			}
		}
		return all
	}
	rapid.Check(t, func(t *rapid.T) {
		m := matrices().Draw(t, "matrix")
		want := votes(m)
		maps.DeleteFunc(want, func(pair, _ string) bool { return strings.Contains(pair, "[") })
		if diff := same(want, votes(matrixWithoutIPv6(m))); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestOnlyOldCallersGetListsWithoutIPv6(t *testing.T) {
	r := &recorder{}
	provider, c := serve(t, ProviderMethods(r))
	monitor, _ := serve(t, MonitorMethods(r))
	rapid.Check(t, func(rt *rapid.T) {
		r.members = rapid.SliceOfNDistinct(addresses(), gossip.MaxPlain+1, -1, rapid.ID).Draw(rt, "members")
		r.mapping = map[gossip.Address]int{}
		for i, a := range r.members {
			r.mapping[a] = i
		}
		check := func(want, got []gossip.Address, err error) {
			rt.Helper()
			if diff := same(want, got); err != nil || diff != "" {
				rt.Fatal(err, diff)
			}
		}
		var cache MemberListCache
		for range 2 { // the second call is terse
			list, err := cache.Members(t.Context(), Provider{c, provider})
			check(r.members, list, err)
		}
		mapping, err := Monitor{c, monitor}.Mapping(t.Context())
		check(r.members, joinOrder(mapping), err)

		others := slices.DeleteFunc(slices.Clone(r.members), func(a gossip.Address) bool { return a[0] == '[' })
		for agent, want := range map[string][]gossip.Address{"gossiprpc": others, "Python-xmlrpc/3.8": r.members} {
			ctx := xmlrpc.WithAgent(t.Context(), agent)
			list, err := ask(ctx, c, provider, getMapping, "members", reader.addresses)
			check(want, list, err)
			mapping, err := ask(ctx, c, monitor, getMapping, "mapping", reader.mapping)
			check(want, joinOrder(mapping), err)
			text, err := ask(ctx, c, provider, getMapping+terse.suffix, "list", reader.text, xmlrpc.StringValue(""))
			_, list, errList := parseList(text, "", nil)
			check(want, list, errors.Join(err, errList))
		}
	})
}
