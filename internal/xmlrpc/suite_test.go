package xmlrpc_test

import (
	"context"
	"errors"
	"math"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// suiteMethods returns the methods that the server in Python's own tests has.
func suiteMethods() xmlrpc.Methods {
	type value = xmlrpc.Value
	ints := func(f func(x, y int64) int64) xmlrpc.Method {
		return xmlrpc.Func(func(_ context.Context, args []value) (value, error) {
			if len(args) != 2 || args[0].Kind != xmlrpc.Int || args[1].Kind != xmlrpc.Int {
				return value{}, errors.New("want two ints")
			}
			return xmlrpc.IntValue(int(f(args[0].Int, args[1].Int))), nil
		})
	}
	add := ints(func(x, y int64) int64 { return x + y })
	return xmlrpc.Methods{
		"pow": ints(func(x, y int64) int64 { return int64(math.Pow(float64(x), float64(y))) }),
		"div": ints(func(x, y int64) int64 { return x / y }),
		"add": xmlrpc.Func(func(ctx context.Context, args []value) (value, error) {
			if len(args) == 2 && args[0].Kind == xmlrpc.String && args[1].Kind == xmlrpc.String {
				return xmlrpc.StringValue(args[0].Str + args[1].Str), nil
			}
			return add.Call(ctx, args)
		}),
		"my_function":     xmlrpc.Func(func(context.Context, []value) (value, error) { return xmlrpc.BoolValue(true), nil }),
		"têšt":            xmlrpc.Func(func(_ context.Context, args []value) (value, error) { return args[0], nil }),
		"Fixture.getData": xmlrpc.Func(func(context.Context, []value) (value, error) { return xmlrpc.StringValue("42"), nil }),
	}
}

// notApplicable has the cases of Python's SimpleServerTestCase that cannot pass here, and the reasons.
var notApplicable = map[string]string{
	"test_introspection1":         noSystemMethods,
	"test_introspection2":         noSystemMethods,
	"test_introspection3":         noSystemMethods,
	"test_introspection4":         noSystemMethods,
	"test_multicall":              noSystemMethods,
	"test_non_existing_multicall": noSystemMethods,
}

const noSystemMethods = "it calls methods named system..., which none of the processes has"

// TestPythonsOwnServerTests runs Python's own server tests against this package's server.
func TestPythonsOwnServerTests(t *testing.T) {
	needs.Seconds(t)
	cases := xmlrpctest.ServerSuite(t, xmlrpctest.Serve(t, suiteMethods(), quiet()))
	if len(cases) < 17 {
		t.Errorf("%d cases only: %v", len(cases), cases)
	}
	for name, problem := range cases {
		reason, excused := notApplicable[name]
		switch {
		case problem != "" && !excused:
			t.Errorf("%s: %s", name, problem)
		case problem == "" && excused:
			t.Errorf("%s passes: it is excused for nothing (%s)", name, reason)
		case excused:
			t.Logf("%s does not apply: %s", name, reason)
		}
	}
}
