package webfeed

import (
	"reflect"
	"testing"
)

// A release let other modules compare the results of About.
func TestAboutIsComparable(t *testing.T) {
	if about := reflect.TypeOf(About).Out(0); !about.Comparable() {
		t.Errorf("%s has a slice, a map or a function, want a pointer to it", about)
	}
}
