package local

import "testing"

// A killed node's port is free, but must not go to a cluster that runs at the same time.
func TestPortsAreNotHandedOutTwice(t *testing.T) {
	seen := map[int]bool{}
	for range 100 {
		ports, err := FreePorts(t.Context(), 20)
		if err != nil {
			t.Fatal(err)
		}
		for _, port := range ports {
			if seen[port] {
				t.Fatalf("port %d was handed out twice", port)
			}
			seen[port] = true
		}
	}
}
